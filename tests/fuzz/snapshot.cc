// Fuzzes snapshots from a disk, a backup or a peer: the file format, and the key-value state in the file.
#include <string>
#include <vector>

#include "raft/storage/snapshot_format.h"
#include "raftly/advanced/check.h"
#include "server/kv/store/command.h"
#include "server/kv/store/kv_state.h"
#include "server/kv/store/kv_store.h"
#include "tests/fuzz/framing.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"
#include "tests/support/commands.h"

namespace raftly::fuzz {
namespace {

struct Decoded {
  absl::Status status;
  SnapshotHeader header;
  std::vector<std::string> blocks;
};

Decoded Decode(std::string_view bytes, size_t chunk) {
  SnapshotDecoder decoder("file");
  Decoded decoded;
  const auto take = [&](std::string_view data) {
    decoded.blocks.emplace_back(data);
    return absl::OkStatus();
  };
  for (; !bytes.empty() && decoded.status.ok(); bytes.remove_prefix(std::min(chunk, bytes.size()))) {
    decoded.status = decoder.Feed(bytes.substr(0, chunk), take);
  }
  if (decoded.status.ok()) decoded.status = decoder.Finish();
  if (decoder.has_header()) decoded.header = decoder.header();
  return decoded;
}

// Corrects the checksums, the block count and the byte count in a fuzzed snapshot file, so that it can pass validation.
std::string Repaired(std::string bytes) {
  constexpr size_t kFour = sizeof(uint32_t);
  constexpr size_t kEnd = 8 + 8 + 4;
  size_t at = kSnapshotMagic.size();
  uint32_t all = 0;
  uint64_t blocks = 0, sum = 0;
  for (bool header = true; bytes.size() >= at + kFour; header = false) {
    const size_t size = GetBigEndian<uint32_t>(bytes, at);
    if (size == 0 && !header) {
      std::string end;
      PutBigEndian(end, blocks);
      PutBigEndian(end, sum);
      PutBigEndian(end, all);
      PutBigEndian(end, Checksum(end));
      if (bytes.size() >= at + kFour + kEnd) bytes.replace(at + kFour, end.size(), end);
      break;
    }
    if (bytes.size() - at < kFour + size + kFour) break;
    const uint32_t checksum = FixChecksum(bytes, at + kFour, size);
    all = header ? checksum : CombinedChecksum(all, checksum, size);
    blocks += header ? 0 : 1;
    sum += header ? 0 : size;
    at += kFour + size + kFour;
  }
  return bytes;
}

void CheckEncodesAlike(const Decoded& decoded, std::string_view bytes) {
  SnapshotEncoder encoder;
  std::string again;
  encoder.Header(decoded.header, again);
  for (const std::string& block : decoded.blocks) encoder.Block(block, again);
  encoder.End(again);
  RAFTLY_CHECK(again == bytes, "encoding a decoded snapshot gives a different file");
}

std::string StateOf(KvStore& store) {
  std::string state;
  const auto reader = store.Save();
  while (reader->Read(1 << 20, state)) {
  }
  return state;
}

bool Load(KvStore& store, const std::vector<std::string>& blocks) {
  const auto writer = store.Load(kKvFormatVersion, Index{7});
  for (const std::string& block : blocks)
    RAFTLY_CHECK(writer->Write(block).ok(), "a state is rejected before its file is known to be intact");
  const absl::Status status = writer->Finish();
  RAFTLY_CHECK(status.ok() || absl::IsUnimplemented(status), "an intact snapshot counts as corrupt");
  return status.ok();
}

// Loads snapshot data into a store. If the data is accepted, checks that saving and reloading the store does not change
// it.
void CheckState(const std::vector<std::string>& blocks) {
  KvStore store;
  const Entry first{.index = {1}, .term = {1}, .data = Bytes(EncodePut("before", "1"))};
  store.Apply(first);
  const auto before = store.digest();
  if (!Load(store, blocks)) {
    RAFTLY_CHECK(store.digest() == before, "a rejected state changed the store");
    return;
  }
  const std::string state = StateOf(store);
  KvStore again;
  RAFTLY_CHECK(Load(again, {state}) || state.empty(), "an accepted state cannot be loaded again after it was saved");
  RAFTLY_CHECK(again.digest().hash == store.digest().hash, "saving and loading a state gives a different one");
  RAFTLY_CHECK(StateOf(again) == state, "equal states are saved differently");
  const Entry next{.index = {8}, .term = {1}, .data = Bytes(WithIdempotencyKey(EncodeAdd("before", 1), "k"))};
  RAFTLY_CHECK(store.Apply(next) == again.Apply(next), "two stores with equal states return different outcomes");
}

}  // namespace

void FuzzSnapshot(std::string_view input) {
  Input rest(input);
  const uint8_t how = rest.Byte();
  const bool repair = (how & 1) != 0;
  const std::string bytes = repair ? Repaired(std::string(rest.Rest())) : std::string(rest.Rest());
  const Decoded whole = Decode(bytes, std::string_view::npos);
  const Decoded chunks = Decode(bytes, 1 + how / 2);
  RAFTLY_CHECK(whole.status == chunks.status && whole.header == chunks.header && whole.blocks == chunks.blocks,
               "the decoded snapshot depends on the size of the chunks");
  if (!whole.status.ok()) {
    RAFTLY_CHECK(absl::IsDataLoss(whole.status) || absl::IsUnimplemented(whole.status),
                 "the error for an invalid snapshot is neither DataLoss nor Unimplemented");
    return;
  }
  CheckEncodesAlike(whole, bytes);
  CheckState(whole.blocks);
}

std::vector<std::string> SnapshotSeeds() {
  KvStore store;
  const std::string state_of_nothing = StateOf(store);
  uint64_t index = 0;
  for (const std::string& command :
       {EncodePut("a", "1"), EncodePut("key", "value"), EncodeClock(0, 5, {.keys = 3, .ttl_ms = 100}),
        EncodeGrant(1000), WithLease(EncodePut("l", "1"), {4}), WithIdempotencyKey(EncodeAdd("n", 7), "k1"),
        WithIdempotencyKey(EncodeDelete("a"), "k2"), EncodePut("z", "")}) {
    store.Apply({.index = {++index}, .term = {1}, .data = Bytes(command)});
  }
  const std::string state = StateOf(store);
  const auto snapshot = [](const std::vector<std::string>& blocks) {
    SnapshotEncoder encoder;
    std::string bytes(1, '\x0b');
    encoder.Header({.last_included = {{1}, {6}},
                    .configuration_index = {2},
                    .configuration = "{}",
                    .machine = "kv",
                    .machine_version = kKvFormatVersion},
                   bytes);
    for (const std::string& block : blocks) encoder.Block(block, bytes);
    encoder.End(bytes);
    return bytes;
  };
  return {snapshot({}), snapshot({state}), snapshot({state.substr(0, 9), state.substr(9, 30), state.substr(39)}),
          snapshot({"\xff\xff\xff\xff" + std::string(24, '\1')})};
}

}  // namespace raftly::fuzz
