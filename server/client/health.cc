#include "server/client/health.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <tuple>
#include <utility>
#include <vector>

#include <map>
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "base/terminal.h"
#include "server/client/responses.h"
#include "server/client/table.h"

namespace raftly {
namespace {

// How long to wait for one node before trying the next. It is short, because a node answers from memory.
constexpr std::chrono::seconds kNextAddressAfter{1};

std::string UtcTime(int64_t unix_ms) {
  const std::time_t seconds = unix_ms / 1000;
  std::tm fields{};
  char text[64] = "";
  if (gmtime_r(&seconds, &fields) != nullptr) std::strftime(text, sizeof text, "%F %T UTC", &fields);
  return text;
}

std::string ProblemText(const JsonObject& problem) {
  const auto text = [&](std::string_view name) { return problem.Get<std::string>(name); };
  // A command stays on one line, so that it can be copied.
  const auto command = problem.Find<std::string>("command");
  return absl::StrCat("\n", Wrapped(text("severity") + ": ", text("title"), 2), Wrapped("  ", text("evidence")),
                      Wrapped("  Since:  ", UtcTime(problem.Get<int64_t>("since"))),
                      Wrapped("  Action: ", text("action")), command ? "  Run:    " + *command + "\n" : "",
                      Wrapped("  See:    ", text("docs")));
}

std::string NodeTable(const std::vector<JsonObject>& nodes, const std::string& leader) {
  std::vector<std::vector<std::string>> lines = {{"NODE", "ROLE", "STATE", "ACKNOWLEDGES", "LAG", "VERSION"}};
  for (const JsonObject& node : nodes) {
    const auto id = node.Get<std::string>("id"), version = node.Get<std::string>("version");
    const auto lag = node.Find<uint64_t>("lag");
    lines.push_back({id, id == leader ? "leader" : node.Get<std::string>("role"), node.Get<std::string>("state"),
                     node.Get<bool>("acknowledging") ? "yes" : "no", lag ? absl::StrCat(*lag) : "-",
                     version.empty() ? "-" : version});
  }
  return Aligned(lines);
}

absl::StatusOr<HealthOutput> AskForHealth(client::Endpoints& endpoints, size_t index, client::Clock::duration timeout) {
  const auto answer = endpoints.TryOnce(index, {.target = "/api/cluster/health"}, timeout);
  if (!answer.ok()) return answer.status();
  if (answer->status != 200) return client::Rejected(*answer);
  auto output = FormatHealth(answer->body);
  if (output.ok()) return output;
  return absl::InternalError(absl::StrCat("invalid response from the server: ", output.status().message()));
}

}  // namespace

absl::StatusOr<HealthOutput> FormatHealth(const std::string& json) {
  JsonDocument document(json);
  const JsonObject health = document.object();
  const auto state = health.Get<std::string>("state"), leader = health.Get<std::string>("leader_id");
  HealthOutput output{.json = json,
                      .accepts_writes = health.Get<int>("failures_tolerated") >= 0,
                      .cluster_id = health.Get<std::string>("cluster_id", ""),
                      .assessed_by = health.Get<std::string>("assessed_by")};
  if (state != "healthy") output.code = state == "degraded" ? ExitCode::kDegraded : ExitCode::kCritical;
  output.text = Wrapped(absl::AsciiStrToUpper(state) + ": ", health.Get<std::string>("summary"), 0);
  const auto nodes = health.Get<std::vector<JsonObject>>("nodes");
  // Without a leader no voter is available, so the number that this node reaches says more.
  const bool leaderless = leader.empty() && !output.accepts_writes;
  const auto reached = [](const JsonObject& node) {
    return node.Get<std::string>("role") == "voter" && node.Get<bool>("reachable");
  };
  const auto count = leaderless ? std::ranges::count_if(nodes, reached) : health.Get<int>("voters_available");
  output.text += Wrapped("", absl::StrCat(count, " of ", health.Get<int>("voters"),
                                          leaderless ? " voters reachable, " : " voters available, ",
                                          leader.empty() ? "no leader" : "leader " + leader, ", term ",
                                          health.Get<uint64_t>("term"), ", as seen by ", output.assessed_by, "."));
  for (const JsonObject& problem : health.Get<std::vector<JsonObject>>("problems")) {
    output.text += ProblemText(problem);
    output.has_command |= problem.Has("command");
  }
  if (!nodes.empty()) absl::StrAppend(&output.text, "\n", NodeTable(nodes, leader));
  absl::StripTrailingAsciiWhitespace(&output.text);
  if (!document.ok()) return document.status();
  return output;
}

absl::StatusOr<HealthOutput> FetchHealth(client::Endpoints& endpoints, client::Clock::duration deadline) {
  const auto short_timeout = std::min<client::Clock::duration>(deadline, kNextAddressAfter);
  const auto worth = [](const HealthOutput& one) { return std::tuple(one.accepts_writes, one.code, one.has_command); };
  absl::StatusOr<HealthOutput> best;
  std::map<std::string, std::string> node_of_cluster;
  for (size_t index = 0; index < endpoints.size(); ++index) {
    const bool last_hope = index + 1 == endpoints.size() && !best.ok();
    auto output = AskForHealth(endpoints, index, last_hope ? deadline : short_timeout);
    if (output.ok() && !output->cluster_id.empty()) node_of_cluster.emplace(output->cluster_id, output->assessed_by);
    if (!best.ok() || (output.ok() && worth(*output) > worth(*best))) best = std::move(output);
  }
  if (node_of_cluster.size() < 2) return best;
  return absl::FailedPreconditionError(absl::StrCat(
      "the nodes belong to different clusters (", absl::StrJoin(node_of_cluster, ", ", absl::PairFormatter(" on ")),
      "); keep one cluster, and let the other nodes join it: see docs/operations/recovery.md#several-clusters"));
}

}  // namespace raftly
