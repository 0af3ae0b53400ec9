#include "chaos/trace/trace_fields.h"

#include "absl/strings/str_cat.h"
#include "raft/storage/members.h"

namespace raftly {
namespace {

using Fields = nlohmann::ordered_json;

std::string CommandOf(const Entry& entry, const DescribeCommand& describe) {
  if (entry.type != EntryType::kConfig)
    return entry.data.view().empty() ? "a no-op" : Abbreviated(describe(entry.data.view()));
  const auto members = DecodeConfiguration(entry);
  return members ? absl::StrCat("members ", ToString(*members)) : "the configuration";
}

// A visitor that describes a Raft message by filling in the JSON fields of a trace event.
struct Content {
  Fields& fields;
  const DescribeCommand& describe;

  void operator()(const VoteRequest& m) const {
    fields["kind"] = m.pre_vote ? "pre_vote" : "vote";
    if (m.leadership_transfer) fields["leadership_transfer"] = true;
    fields["term"] = m.term.value;
    fields["last"] = {m.last_log.index.value, m.last_log.term.value};
  }
  // A trace shows the messages as they are on the wire.
  void operator()(const Inquiry&) const { (*this)(VoteRequest{.pre_vote = true}); }
  void operator()(const AppendRequest& m) const {
    fields["kind"] = m.entries.empty() ? "heartbeat" : "append";
    fields["term"] = m.term.value;
    fields["prev"] = {m.prev.index.value, m.prev.term.value};
    if (!m.entries.empty()) fields["entries"] = ListOf(m.entries, describe);
    fields["commit"] = m.commit.value;
  }
  void operator()(const InstallSnapshotRequest& m) const {
    fields["kind"] = "snapshot";
    fields["term"] = m.term.value;
    fields["last"] = {m.last_included.index.value, m.last_included.term.value};
    fields["offset"] = m.offset;
    fields["bytes"] = m.data.size();
    fields["size"] = m.size;
  }
  void operator()(const ReadIndexRequest& m) const {
    fields["kind"] = "read_index";
    fields["term"] = m.term.value;
  }
  void operator()(const TimeoutNowRequest& m) const {
    fields["kind"] = "timeout_now";
    fields["term"] = m.term.value;
  }
  void operator()(const FetchEntriesRequest& m) const {
    fields["kind"] = "fetch_entries";
    fields["first"] = m.first.value;
    fields["proof"] = {m.anchor.index.value, m.anchor.term.value};
  }
  void operator()(const FetchSnapshotRequest& m) const {
    fields["kind"] = "fetch_snapshot";
    fields["offset"] = m.offset;
  }
  void operator()(const ForwardRequest& m) const {
    fields["kind"] = "forward";
    fields["commands"] = m.commands.size();
  }
  void operator()(const JoinRequest&) const { fields["kind"] = "join"; }
  void operator()(const JoinReply& m) const { fields["kind"] = m.refusal.empty() ? "joined" : "not_joined"; }
  void operator()(const VoteReply& m) const {
    fields["kind"] = m.granted ? "granted" : "not_granted";
    fields["term"] = m.term.value;
  }
  void operator()(const AppendReply& m) const {
    fields["kind"] = m.success ? "appended" : "mismatch";
    fields["term"] = m.term.value;
    if (!m.success && m.conflict_index) fields["conflict"] = {m.conflict_index.value, m.conflict_term.value};
  }
  void operator()(const InstallSnapshotReply& m) const {
    fields["kind"] = m.installed ? "installed" : "received";
    fields["term"] = m.term.value;
    fields["offset"] = m.offset;
  }
  void operator()(const ReadIndexReply& m) const {
    fields["kind"] = m.commit ? "readable" : "not_leader";
    fields["term"] = m.term.value;
    if (m.commit) fields["commit"] = m.commit->value;
  }
  void operator()(const TimeoutNowReply& m) const {
    fields["kind"] = m.campaigns ? "campaigns" : "cannot_campaign";
    fields["term"] = m.term.value;
  }
  void operator()(const FetchEntriesReply& m) const {
    fields["kind"] = "entries";
    fields["term"] = m.term.value;
    if (!m.entries.empty()) fields["entries"] = ListOf(m.entries, describe);
  }
  void operator()(const FetchSnapshotReply& m) const {
    fields["kind"] = "snapshot_chunk";
    fields["term"] = m.term.value;
    fields["last"] = {m.last_included.index.value, m.last_included.term.value};
    fields["bytes"] = m.data.size();
  }
  void operator()(const ForwardReply& m) const {
    fields["kind"] = "forwarded";
    fields["term"] = m.term.value;
    fields["commands"] = m.results.size();
  }
};

}  // namespace

std::string Abbreviated(const std::string& text) {
  constexpr size_t kMaxBytes = 1000;
  return text.size() <= kMaxBytes ? text : absl::StrCat(text.substr(0, kMaxBytes), "... (", text.size(), " bytes)");
}

Fields ListOf(const Entries& entries, const DescribeCommand& describe) {
  Fields list = Fields::array();
  for (const Entry& entry : entries) {
    list.push_back({entry.index.value, entry.term.value, CommandOf(entry, describe)});
  }
  return list;
}

void AddContent(Fields& fields, const SimObserver::Message& message, const DescribeCommand& describe) {
  if (const auto* request = std::get_if<Request>(&message.content)) {
    std::visit(Content{fields, describe}, *request);
  } else if (const auto& reply = std::get<absl::StatusOr<Reply>>(message.content); reply.ok()) {
    std::visit(Content{fields, describe}, *reply);
  } else {
    fields["kind"] = "refused";
    fields["why"] = std::string(reply.status().message());
  }
}

}  // namespace raftly
