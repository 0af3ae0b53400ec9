// Remembers the results of the newest requests with an id, so that each is executed only once (thesis §6.3).
//
// The table is replicated state. Its contents depend only on the log, and not on where a batch ends.
//
// Ids are limited by their number, and results by their total size. Ids cannot be limited by size too: the node must
// know which commands of a batch to execute before their results exist, and nodes form different batches.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "raftly/state_machine.h"

namespace raftly {

class RequestTable {
 public:
  // The table keeps the newest results that together fit into this size. All nodes must use the same value.
  static constexpr uint64_t kResultBytes = uint64_t{64} << 20;

  struct Request {
    std::string id;
    Index index;              // the entry that has executed the request
    std::string result = {};  // empty until the entry's batch is applied
    uint64_t offset = 0;      // the total size of all earlier results, counted from an arbitrary origin
    bool result_dropped = false;
  };

  // Ignores the records that do not belong to a table. Returns DataLoss if one is malformed.
  static absl::StatusOr<RequestTable> FromRecords(Records records);
  Records ToRecords() const;

  // Returns null if the request is unknown.
  std::shared_ptr<const Request> Find(std::string_view id) const;
  // Whether the table may have forgotten an earlier attempt of this unknown request.
  bool MayHaveForgotten(std::string_view id) const;
  // Adds a request, whose result the caller sets later, and forgets the oldest ones beyond `limit`.
  std::shared_ptr<Request> Add(std::string_view id, Index index, uint32_t limit);
  // Declares that the entries up to `index` may have executed requests that the table does not know.
  void ForgetThrough(Index index);

  // Starts to set the results of the current batch, or starts over. Then call SetResult for each new request, in order.
  void BeginResults() { end_offset_ = batch_offset_; }
  void SetResult(Request& request, const std::string& result);
  // Whether the request's result fits into kResultBytes, together with the newer ones that have been set so far.
  bool KeepsResult(const Request& request) const {
    return !request.result_dropped && end_offset_ - request.offset <= kResultBytes;
  }

  // Returns the records that have changed since the last call of EndBatch. An empty value means a deletion.
  Records ChangedRecords() const;
  // Frees the results that no longer fit.
  void EndBatch();

 private:
  std::string ValueOf(const Request& request) const;
  size_t FirstKeptResult() const;

  std::deque<std::shared_ptr<Request>> oldest_first_;
  std::map<std::string_view, std::shared_ptr<Request>> by_id_;
  Index forgotten_through_;
  size_t dropped_results_ = 0;  // this many requests at the front of `oldest_first_` have no result
  uint64_t batch_offset_ = 0;   // the offset of the current batch's first result
  uint64_t end_offset_ = 0;     // the offset after the last result that has been set

  std::map<std::string, std::shared_ptr<const Request>> changed_;  // null for a forgotten request
  bool has_forgotten_more_ = false;
};

}  // namespace raftly
