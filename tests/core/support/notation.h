// Short texts for logs, configurations and messages. Tests use them as input and to print results.
//
//   "1:1 1:2 2:3"                                   a log with three entries, each as term:index
//   "1:1 1:2=abd/abc+e"                             the last entry contains a configuration (see MembersOf)
//   Append({.term = 2, .prev = "1:2", .entries = "2:3"})
//   Reject({.retry_at = 3}), Accept(), Granted(2), Denied(2), kNoAnswer
#pragma once

#include <optional>
#include <ostream>
#include <string>
#include <string_view>

#include "raftly/advanced/raft_core.h"

namespace raftly {

Entries EntriesOf(std::string_view log);
// Parses a configuration. For example, "abd/abc+e" means new voters a, b, d, old voters a, b, c, and learner e.
Configuration MembersOf(std::string_view members);
// Parses the entry's data as a cluster configuration in text form, such as "abc". See MembersOf() for the syntax.
std::optional<Configuration> DecodeMembers(const Entry& entry);
// Parses "term:index", for example "1:2". An empty string means the position before the first entry.
LogPosition PositionOf(std::string_view position);

struct AppendSpec {
  uint64_t term = 1;
  NodeId leader = "b";
  std::string_view prev = {};
  std::string_view entries = {};
  uint64_t commit = 0;
  // The leader's last log index. Defaults to the last index that this append covers.
  std::optional<uint64_t> leader_last = {};
};
Request Append(const AppendSpec& spec);

struct VoteSpec {
  uint64_t term = 1;
  NodeId candidate = "b";
  std::string_view last = {};
};
Request RequestVote(const VoteSpec& spec);
Request RequestPreVote(const VoteSpec& spec);
Request RequestTransferVote(const VoteSpec& spec);

struct RejectSpec {
  uint64_t term = 1;
  uint64_t conflict_term = 0;
  uint64_t retry_at = 0;
};
std::optional<Reply> Reject(const RejectSpec& spec);
std::optional<Reply> Accept(uint64_t term = 1);
std::optional<Reply> Granted(uint64_t term);
std::optional<Reply> Denied(uint64_t term);
inline const std::optional<Reply> kNoAnswer;

std::string Text(const LogPosition& position);
std::string Text(const Entries& entries);
std::string Text(const Log& log);
std::string Text(const Request& request);
std::string Text(const std::optional<Reply>& reply);
std::string Text(const RequestOutcome& outcome);
std::string Text(const CoreEvent& event);
std::string Text(const Write& write);

// GoogleTest calls these functions to print values in error messages.
void PrintTo(const VoteReply& reply, std::ostream* out);
void PrintTo(const AppendReply& reply, std::ostream* out);
void PrintTo(const Entry& entry, std::ostream* out);
template <class Tag>
void PrintTo(Counter<Tag> counter, std::ostream* out) {
  *out << counter.value;
}

}  // namespace raftly
