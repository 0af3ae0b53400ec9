// Serializes appends as ReplicateRequest messages without building protobuf objects for the entries. The entries are
// encoded once for all peers, and large commands are not copied.
#pragma once

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/slice.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/mutex.h"
#include "raftly/advanced/messages.h"

namespace raftly {

// The serialized entries of an AppendEntries request. Copying this object does not copy the bytes.
struct EncodedEntries {
  std::vector<grpc::Slice> slices;
  size_t bytes = 0;
  uint32_t checksum = 0;  // of these bytes, if the encoder computes checksums
};

// Serializes the entries of an append. Caches the last result, because a leader usually sends the same entries to every
// peer. Thread-safe.
class EntryEncoder {
 public:
  explicit EntryEncoder(bool with_checksums = true) : with_checksums_(with_checksums) {}

  // Requires: all calls pass entries of the same Raft log. To decide whether it can reuse its previous result, Encode
  // compares only the index and term of the first and last entry. That suffices within one log (Log Matching, §5.3).
  EncodedEntries Encode(const Entries& entries);

 private:
  const bool with_checksums_;
  Mutex mutex_;
  LogPosition first_ ABSL_GUARDED_BY(mutex_);
  LogPosition last_ ABSL_GUARDED_BY(mutex_);
  EncodedEntries encoded_ ABSL_GUARDED_BY(mutex_);
};

// The message ends with the bytes of `entries`.
grpc::ByteBuffer EncodeReplicate(uint64_t number, const AppendRequest& request, const EncodedEntries& entries,
                                 bool alone = false);

}  // namespace raftly
