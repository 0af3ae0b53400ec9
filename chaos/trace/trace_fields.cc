#include "chaos/trace/trace_fields.h"

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "raft/storage/members.h"

namespace raftly {
namespace {

nlohmann::ordered_json JsonOfEntry(const Entry& entry, const DescribeCommand& describe) {
  const uint64_t index = entry.index.value, term = entry.term.value;
  if (entry.type == EntryType::kConfig) {
    const auto members = DecodeConfiguration(entry);
    if (!members) return {index, term, "the configuration", EntryKind::kMembers};
    return {index, term, absl::StrCat("members ", ToString(*members)),
            members->joint() ? EntryKind::kJointMembers : EntryKind::kMembers, members->voters};
  }
  if (entry.data.view().empty()) return {index, term, "a no-op", EntryKind::kNoOp};
  const auto [text, kind, label] = describe(entry.data.view());
  if (!label.empty()) return {index, term, Abbreviated(text), kind, label};
  if (kind == EntryKind::kWrite) return {index, term, Abbreviated(text)};
  return {index, term, Abbreviated(text), kind};
}

// A visitor that describes a Raft message by filling in the JSON fields of a trace event.
struct Content {
  TraceFields& fields;
  const DescribeCommand& describe;

  void operator()(const VoteRequest& m) const {
    fields.Set(field::kKind, m.pre_vote ? "pre_vote" : "vote");
    if (m.leadership_transfer) fields.Set(field::kLeadershipTransfer, true);
    fields.Set(field::kTerm, m.term.value);
    fields.Set(field::kLast, {m.last_log.index.value, m.last_log.term.value});
  }
  void operator()(const IdentifyRequest&) const { fields.Set(field::kKind, "identify"); }
  void operator()(const AppendRequest& m) const {
    fields.Set(field::kKind, m.entries.empty() ? "heartbeat" : "append");
    fields.Set(field::kTerm, m.term.value);
    fields.Set(field::kPrev, {m.prev.index.value, m.prev.term.value});
    if (!m.entries.empty()) fields.Set(field::kEntries, ListOf(m.entries, describe));
    fields.Set(field::kCommit, m.commit.value);
  }
  void operator()(const InstallSnapshotRequest& m) const {
    fields.Set(field::kKind, "snapshot");
    fields.Set(field::kTerm, m.term.value);
    fields.Set(field::kLast, {m.last_included.index.value, m.last_included.term.value});
    fields.Set(field::kOffset, m.offset);
    fields.Set(field::kBytes, m.data.size());
    fields.Set(field::kSize, m.size);
  }
  void operator()(const ReadIndexRequest& m) const {
    fields.Set(field::kKind, "read_index");
    fields.Set(field::kTerm, m.term.value);
  }
  void operator()(const TimeoutNowRequest& m) const {
    fields.Set(field::kKind, "timeout_now");
    fields.Set(field::kTerm, m.term.value);
  }
  void operator()(const FetchEntriesRequest& m) const {
    fields.Set(field::kKind, "fetch_entries");
    fields.Set(field::kFirst, m.first.value);
    fields.Set(field::kProof, {m.anchor.index.value, m.anchor.term.value});
  }
  void operator()(const FetchSnapshotRequest& m) const {
    fields.Set(field::kKind, "fetch_snapshot");
    fields.Set(field::kOffset, m.offset);
  }
  void operator()(const ForwardRequest& m) const {
    fields.Set(field::kKind, "forward");
    fields.Set(field::kCommands, m.commands.size());
  }
  void operator()(const IdentifyReply&) const { fields.Set(field::kKind, "identified"); }
  void operator()(const JoinRequest&) const { fields.Set(field::kKind, "join"); }
  void operator()(const JoinReply& m) const { fields.Set(field::kKind, m.refusal.empty() ? "joined" : "not_joined"); }
  void operator()(const VoteReply& m) const {
    fields.Set(field::kKind, m.granted ? "granted" : "not_granted");
    fields.Set(field::kTerm, m.term.value);
  }
  void operator()(const AppendReply& m) const {
    fields.Set(field::kKind, m.success ? "appended" : "mismatch");
    fields.Set(field::kTerm, m.term.value);
    if (!m.success && m.conflict_index) fields.Set(field::kConflict, {m.conflict_index.value, m.conflict_term.value});
  }
  void operator()(const InstallSnapshotReply& m) const {
    fields.Set(field::kKind, m.installed ? "installed" : "received");
    fields.Set(field::kTerm, m.term.value);
    fields.Set(field::kOffset, m.offset);
  }
  void operator()(const ReadIndexReply& m) const {
    fields.Set(field::kKind, m.commit ? "readable" : "not_leader");
    fields.Set(field::kTerm, m.term.value);
    if (m.commit) fields.Set(field::kCommit, m.commit->value);
  }
  void operator()(const TimeoutNowReply& m) const {
    fields.Set(field::kKind, m.campaigns ? "campaigns" : "cannot_campaign");
    fields.Set(field::kTerm, m.term.value);
  }
  void operator()(const FetchEntriesReply& m) const {
    fields.Set(field::kKind, "entries");
    fields.Set(field::kTerm, m.term.value);
    if (!m.entries.empty()) fields.Set(field::kEntries, ListOf(m.entries, describe));
  }
  void operator()(const FetchSnapshotReply& m) const {
    fields.Set(field::kKind, "snapshot_chunk");
    fields.Set(field::kTerm, m.term.value);
    fields.Set(field::kLast, {m.last_included.index.value, m.last_included.term.value});
    fields.Set(field::kBytes, m.data.size());
  }
  void operator()(const ForwardReply& m) const {
    fields.Set(field::kKind, "forwarded");
    fields.Set(field::kTerm, m.term.value);
    fields.Set(field::kCommands, m.results.size());
  }
};

}  // namespace

std::string Abbreviated(const std::string& text) {
  constexpr size_t kMaxBytes = 1000;
  return text.size() <= kMaxBytes ? text : absl::StrCat(text.substr(0, kMaxBytes), "... (", text.size(), " bytes)");
}

nlohmann::ordered_json ListOf(const Entries& entries, const DescribeCommand& describe) {
  auto list = nlohmann::ordered_json::array();
  for (const Entry& entry : entries) list.push_back(JsonOfEntry(entry, describe));
  return list;
}

void AddContent(TraceFields& fields, const SimObserver::Message& message, const DescribeCommand& describe) {
  if (const auto* request = std::get_if<Request>(&message.content)) {
    std::visit(Content{fields, describe}, *request);
  } else if (const auto& reply = std::get<absl::StatusOr<Reply>>(message.content); reply.ok()) {
    std::visit(Content{fields, describe}, *reply);
  } else {
    fields.Set(field::kKind, "refused");
    fields.Set(field::kWhy, std::string(reply.status().message()));
    if (message.sender_is_down) fields.Set(field::kDown, true);
    if (IsNewDirectory(reply.status())) fields.Set(field::kRejection, VoteRejection::kNoVotingRight);
  }
}

}  // namespace raftly
