// Applies arbitrary bytes to the key-value store as commands. Each command must have the same effect on every replica,
// and a snapshot must restore the resulting state.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "base/json.h"
#include "raftly/advanced/check.h"
#include "server/kv/store/command.h"
#include "server/kv/store/kv_store.h"
#include "server/kv/store/outcome.h"
#include "server/kv/store/transaction.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"
#include "tests/support/commands.h"

namespace raftly::fuzz {
namespace {

using Op = Command::Op;

constexpr uint64_t kMaxCommands = 8;

void CheckEncoding(Command command) {
  const Command again = DecodeCommand(EncodeCommand(command));
  command.fingerprint = again.fingerprint;
  RAFTLY_CHECK(again == command, "decoding an encoded command gives a different command");
}

std::string StateOf(KvStore& store, size_t chunk) {
  std::string state;
  const auto reader = store.Save();
  while (reader->Read(chunk, state)) {
  }
  return state;
}

std::unique_ptr<KvStore> Copy(KvStore& store, Index at, size_t chunk) {
  auto copy = std::make_unique<KvStore>();
  const std::string state = StateOf(store, chunk);
  const auto writer = copy->Load(copy->format().version, at);
  for (std::string_view rest = state; !rest.empty(); rest.remove_prefix(std::min(chunk, rest.size()))) {
    RAFTLY_CHECK(writer->Write(rest.substr(0, chunk)).ok(), "a store cannot load a state that another store has saved");
  }
  RAFTLY_CHECK(writer->Finish().ok(), "a store cannot load a state that another store has saved");
  return copy;
}

void CheckOutcome(const std::string& outcome, const Command& command, Index at) {
  const auto decoded = DecodeOutcome(outcome, at);
  RAFTLY_CHECK(decoded.ok(), "an outcome of the store cannot be decoded");
  RAFTLY_CHECK(*DecodeOutcome(EncodeOutcome(*decoded), at) == *decoded,
               "decoding an encoded outcome gives a different outcome");
  if (command.op != Op::kTransaction || decoded->kind != WriteOutcome::Kind::kDone) return;
  RAFTLY_CHECK(JsonDocument(decoded->value).ok(), "the result of a transaction is not valid JSON");
}

}  // namespace

void FuzzCommand(std::string_view input) {
  Input bytes(input);
  const size_t chunk = 1 + bytes.Byte();
  const uint64_t snapshot_at = chunk % kMaxCommands;
  KvStore store;
  std::unique_ptr<KvStore> other;  // a replica that is restored from a snapshot of `store`
  for (uint64_t index = 1; index <= kMaxCommands; ++index) {
    const std::string data(bytes.Chunk());
    const Command command = DecodeCommand(data);
    RAFTLY_CHECK(store.Understands(data) == (command.op != Op::kNoOp), "the check and the decoder disagree");
    CheckEncoding(command);
    const Entry entry{.index = {index}, .term = {1}, .data = Bytes(data)};
    const std::string outcome = store.Apply(entry);
    CheckOutcome(outcome, command, entry.index);
    RAFTLY_CHECK(other == nullptr || other->Apply(entry) == outcome,
                 "two nodes return different outcomes for the same command");
    if (index != snapshot_at && !bytes.empty()) continue;
    if (other == nullptr) other = Copy(store, entry.index, chunk);
    if (bytes.empty()) break;
  }
  if (other == nullptr) return;
  RAFTLY_CHECK(other->digest() == store.digest(), "two nodes have different states after the same commands");
  RAFTLY_CHECK(StateOf(*other, chunk) == StateOf(store, 1 << 20),
               "two nodes with equal states write different snapshots");
}

std::vector<std::string> CommandSeeds() {
  const auto entries = [](const std::vector<std::string>& commands) {
    // FuzzCommand() derives its snapshot settings from the first byte. With this value, it takes a snapshot after the
    // second command, in chunks of 10 bytes.
    std::string input(1, '\x09');
    for (const std::string& command : commands) AppendChunk(input, command);
    return input;
  };
  const std::string transaction = EncodeTransaction(
      R"({"if":[{"key":"a","version":1}],"then":[{"op":"put","key":"b","value":"2"},{"op":"add","key":"b","by":3},)"
      R"({"op":"get","key":"b"}],"else":[{"op":"append","key":"a","value":"x"},{"op":"delete","key":"a"}]})");
  return {
      entries({EncodePut("a", "1"), EncodeAppend("a", "2", 1), EncodeAdd("a", 5), EncodeDelete("a", 3)}),
      entries({EncodePut("a", "\x01\xc3\xa4\xff"), transaction, transaction}),
      entries({EncodeClock(0, 1000, {.keys = 2, .ttl_ms = 500}), WithIdempotencyKey(EncodeAdd("n", 1), "k"),
               WithIdempotencyKey(EncodeAdd("n", 1), "k"), WithIdempotencyKey(EncodeDelete("n"), "k"),
               WithIdempotencyKey(EncodePut("m", "v"), "l", Index{1}),
               EncodeClock(1000, 600, {.keys = 2, .ttl_ms = 500})}),
      entries({EncodeGrant(1000), WithLease(EncodePut("a", "1"), {1}), WithOwner(EncodeGrant(2000), {7}),
               EncodeKeepAlive({1}), EncodeClock(0, 1), EncodeClock(1, 1000), EncodeRevoke({3})}),
      entries({WithTtl(EncodePut("a", "1"), 1000), WithTtl(EncodeAdd("n", 1), 1000), EncodeAdd("a", 1),
               EncodeClock(0, 1000), EncodePut("n", "stays"), EncodeClock(1000, 5000)}),
      entries({"", "{}", EncodePut("", "no key"), EncodeClock(0, 1, {.keys = 0, .ttl_ms = 0})}),
  };
}

}  // namespace raftly::fuzz
