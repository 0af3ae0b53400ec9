#include "chaos/kv/kv_machine.h"

#include "base/checksum.h"
#include "raftly/sim/random.h"

namespace raftly {

std::map<std::string, std::string> KvMachine::all() const {
  std::map<std::string, std::string> all;
  store_.ForEach([&](std::string_view key, const VersionedValue& found) { all.emplace(key, found.value.view()); });
  return all;
}

uint64_t KvMachine::hash() const {
  uint64_t hash = store_.digest().hash;
  size_t key_index = 0;
  store_.ForEach([&](std::string_view key, const VersionedValue& found) {
    if (key_index == cached_hashes_.size()) cached_hashes_.emplace_back();
    CachedHash& cached = cached_hashes_[key_index++];
    const char* const value = found.value.view().data();
    if (cached.key != key || cached.value != value || cached.version != found.version) {
      cached = {std::string(key), value, found.version};
      // Some values are large, and a CRC is much faster than HashOf.
      const uint64_t crc = Checksum(found.value.view());
      cached.hash = Mix64(HashOf(key) ^ Mix64(crc ^ Mix64(found.version.value)));
    }
    hash += cached.hash;
  });
  cached_hashes_.resize(key_index);
  return hash;
}

std::optional<std::string> ValueIn(const KvStore& store, std::string_view key) {
  const auto value = store.Get(key);
  return value ? std::optional(std::string(value->view())) : std::nullopt;
}

std::string PutCommand(std::string_view key, std::string_view value, const Condition& condition) {
  return EncodeCommand(
      {.op = Command::Op::kPut, .key = std::string(key), .value = std::string(value), .if_version = condition});
}

}  // namespace raftly
