// The trace of a run of the key-value store. It shows keys and values, and the operations of clients.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "chaos/kv/history.h"
#include "chaos/trace/trace.h"

namespace raftly {

// Returns the short name of an encoded command that changes one value, such as "k=v". Returns "" for other commands.
std::string CommandLabel(std::string_view data);

class KvTrace : public Trace {
 public:
  explicit KvTrace(std::vector<NodeId> nodes);

  void OnApplied(int node, const Entry& entry, const RawStateMachine& machine) override;
  void OnStateLoaded(int node, LogPosition at, const RawStateMachine& machine) override;

  // `node` is -1 if the client found no leader.
  Fields CallOf(uint64_t op, int attempt, int node, const Operation& operation) const;
  Fields AnswerOf(uint64_t op, const Operation& operation) const;
  Fields ChangeOf(size_t action, int node, const absl::StatusOr<Applied>& began) const;
};

}  // namespace raftly
