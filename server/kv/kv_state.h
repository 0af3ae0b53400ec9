// The format in which snapshots contain the state of a KvStore.
//
//   state   = pair* [mark table]                         pairs in byte order of the keys
//   pair    = key_size:4  key  value_size:4  value  version:8
//   version = index of the entry that last changed the key
//   mark    = FFFFFFFF                                   in place of a key_size; ends the pairs
//   table   = output of IdempotencyTable::Reader
//
// Field sizes are in bytes. All integers are big-endian.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/core/types.h"

namespace raftly {

inline constexpr std::string_view kKvFormatName = "kv";
inline constexpr uint32_t kKvFormatVersion = 1;

struct KvPair {
  std::string key;
  Bytes value;
  Index version;
};

void AppendMark(std::string& out);
void AppendPair(std::string& out, std::string_view key, std::string_view value, Index version);

// Parses the key-value pairs of a snapshot that arrives in chunks of any size. Length fields are trusted, because
// checksums protect the snapshot.
class KvPairReader {
 public:
  // Adds the next chunk of the snapshot. First call Next() until it returns nullopt, to use up the previous chunk.
  // `bytes` must stay valid until this chunk is used up too.
  void Feed(std::string_view bytes) { rest_ = bytes; }
  // Returns the next complete pair, or nullopt if more bytes are needed.
  std::optional<KvPair> Next();
  // Returns true if all bytes passed to Feed() so far were parsed and did not end in the middle of a key-value pair.
  bool done() const { return partial_.empty() && rest_.empty(); }
  // In a snapshot, the idempotency table follows the key-value pairs. Returns the table's bytes that were read so far,
  // or nullopt if the reader has not reached the table.
  const std::optional<std::string>& table_bytes() const { return table_bytes_; }

 private:
  bool AtMark() const;

  std::string_view rest_;
  std::optional<std::string> table_bytes_;
  std::string partial_;  // the first bytes of a key-value pair that continues in the next chunk
};

}  // namespace raftly
