#include "server/client/members.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "base/terminal.h"
#include "server/client/table.h"
#include "server/http/url.h"

namespace raftly {
namespace {

using Verb = ClientCommand::Verb;

constexpr char kBase[] = "/api/cluster/members";

struct MemberRow {
  std::string id;
  std::string grpc;
  std::string http;
  std::string role;
  std::optional<int64_t> match = {};
  std::string progress = {};
  std::string version = {};
  std::vector<std::string> notes = {};
  bool becomes_voter = false;
};

MemberRow ReadMember(const JsonObject& member) {
  MemberRow row{.id = member.Get<std::string>("id"),
                .grpc = member.Get<std::string>("grpc"),
                .http = member.Get<std::string>("http"),
                .role = member.Get<std::string>("role"),
                .match = member.Find<int64_t>("match_index"),
                .progress = member.Get<std::string>("progress", ""),
                .version = member.Get<std::string>("version", ""),
                .becomes_voter = member.Get<bool>("becomes_voter", false)};
  if (const auto caught_up = member.Find<bool>("caught_up")) {
    row.notes.emplace_back(*caught_up ? "caught up" : "catching up");
    row.notes.emplace_back(row.becomes_voter ? "becomes a voter" : "stays a learner");
  }
  if (const auto old = member.Find<std::string>("replaces")) row.notes.push_back("replaces " + *old);
  if (const auto error = member.Find<std::string>("error")) row.notes.push_back(*error);
  return row;
}

std::string OrDash(const std::string& text) { return text.empty() ? "-" : text; }

std::string Table(const std::vector<MemberRow>& rows) {
  std::vector<std::vector<std::string>> lines = {{"ID", "ROLE", "GRPC", "HTTP", "MATCH", "PROGRESS", "VERSION"}};
  std::string notes;
  for (const MemberRow& row : rows) {
    lines.push_back({row.id, row.role, OrDash(row.grpc), OrDash(row.http), row.match ? absl::StrCat(*row.match) : "-",
                     OrDash(row.progress), OrDash(row.version)});
    if (!row.notes.empty()) notes += Wrapped(row.id + ": ", absl::StrJoin(row.notes, "; "), 2);
  }
  if (notes.empty()) return Aligned(lines);
  notes.pop_back();
  return absl::StrCat(Aligned(lines), "\n\n", notes);
}

std::string DescribeMember(const std::vector<MemberRow>& rows, const std::string& id) {
  const auto row = std::find_if(rows.begin(), rows.end(), [&](const MemberRow& one) { return one.id == id; });
  if (row == rows.end()) return absl::StrCat(id, " is not a member");
  return absl::StrCat(id, " is a ", row->role, row->becomes_voter ? " and becomes a voter once it has caught up" : "");
}

std::string ToText(const ClientCommand& command, const std::vector<MemberRow>& rows) {
  switch (command.verb) {
    case Verb::kMemberList:
      return Table(rows);
    case Verb::kMemberRemove:
      return absl::StrCat("OK: removed ", command.member);
    case Verb::kMemberReplace:
      return absl::StrCat("OK: ", command.replacement, " replaces ", command.member);
    default:
      return absl::StrCat("OK: ", DescribeMember(rows, command.member));
  }
}

}  // namespace

// Relies on the order of the Verb enum, which ends with the `member` and `leader` commands.
bool IsMembershipCommand(Verb verb) { return verb >= Verb::kMemberList; }

client::Request MembersRequest(const ClientCommand& command) {
  const std::string member_path = absl::StrCat(kBase, "/", PercentEncode(command.member));
  const auto new_member_json = [&](const std::string& id) {
    Json json = {{"id", id}, {"grpc", command.grpc}, {"http", command.http}};
    if (command.learner) json["learner"] = true;
    return Dump(json);
  };
  switch (command.verb) {
    case Verb::kMemberAdd:
      return {.method = "POST", .target = kBase, .body = new_member_json(command.member), .at_most_once = true};
    case Verb::kMemberReplace:
      return {.method = "POST",
              .target = member_path + "/replace",
              .body = new_member_json(command.replacement),
              .at_most_once = true};
    case Verb::kMemberRemove:
      return {.method = "DELETE", .target = member_path, .at_most_once = true};
    case Verb::kMemberPromote:
      return {.method = "POST", .target = member_path + "/promote", .at_most_once = true};
    case Verb::kLeader:
      return {.method = "POST",
              .target = "/api/cluster/leader",
              .body = Dump({{"id", command.member}}),
              .at_most_once = true};
    default:
      return {.target = kBase};
  }
}

absl::StatusOr<MembersOutput> FormatMembersResponse(const ClientCommand& command, const std::string& body) {
  JsonDocument document(body);
  const JsonObject object = document.object();
  MembersOutput answer;
  if (command.verb == Verb::kLeader) {
    answer.text = absl::StrCat("OK: ", object.Get<std::string>("leader_id"), " is the leader, after ",
                               object.Get<int64_t>("took_ms", 0), " ms");
  } else {
    std::vector<MemberRow> rows;
    for (const JsonObject& member : object.Get<std::vector<JsonObject>>("members")) rows.push_back(ReadMember(member));
    answer.text = ToText(command, rows);
    if (object.Get<bool>("joint", false)) {
      answer.hint =
          "a membership change is in progress; until it completes, the cluster needs a majority of both the old and "
          "the new voters";
    }
  }
  if (!document.ok()) return document.status();
  return answer;
}

}  // namespace raftly
