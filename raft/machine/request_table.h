// Remembers the results of the newest requests with an id, so that each is executed only once (thesis §6.3).
//
// The table is replicated state. Its contents depend only on the log, and not on where a batch ends.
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
  struct Request {
    std::string id;
    Index index;              // the entry that has executed the request
    std::string result = {};  // empty until the entry's batch is applied
  };

  // Ignores the records that do not belong to a table. Returns DataLoss if one is malformed.
  static absl::StatusOr<RequestTable> FromRecords(const Records& records);
  Records ToRecords() const;

  // Returns null if the request is unknown.
  std::shared_ptr<const Request> Find(std::string_view id) const;
  // Whether the table may have forgotten an earlier attempt of this unknown request.
  bool MayHaveForgotten(std::string_view id) const;
  // Adds a request, whose result the caller sets later, and forgets the oldest ones beyond `limit`.
  std::shared_ptr<Request> Add(std::string_view id, Index index, uint32_t limit);
  // Declares that the entries up to `index` may have executed requests that the table does not know.
  void ForgetThrough(Index index);

  // Returns the records that have changed since the last call of ClearChanges. An empty value means a deletion.
  Records ChangedRecords() const;
  void ClearChanges();

 private:
  std::deque<std::shared_ptr<Request>> oldest_first_;
  std::map<std::string_view, std::shared_ptr<Request>> by_id_;
  Index forgotten_through_;

  std::map<std::string, std::shared_ptr<const Request>> changed_;  // null for a forgotten request
  bool has_forgotten_more_ = false;
};

}  // namespace raftly
