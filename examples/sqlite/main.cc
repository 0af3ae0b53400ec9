// A replicated SQL service. It answers each line of its standard input with one line. README.md lists the requests.
#include <chrono>
#include <iostream>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "check.h"
#include "raftly/node.h"
#include "retry.h"
#include "sql_machine.h"

namespace {

constexpr char kUsage[] = "usage: sql-node [--join] [--log-bytes=N] OWN_ADDRESS [PEER_ADDRESS...]\n";
constexpr std::chrono::seconds kAttemptTimeout{2};

// ---- Requests ------------------------------------------------------------------------------------------------------

absl::StatusOr<std::string> Read(raftly::Node& node, const sql::SqlMachine& machine, const std::string& query) {
  return node.Read([&] { return machine.Query(query); });
}

// Every attempt has the same id, so the cluster executes the statements at most once.
absl::StatusOr<std::string> WriteWithId(raftly::Node& node, const std::string& id, const std::string& statements) {
  if (absl::Status status = sql::CheckVersion(statements); !status.ok()) return status;
  return sql::Retry([&] { return node.Propose(statements, {.timeout = kAttemptTimeout, .request_id = id}); });
}

absl::StatusOr<std::string> Write(raftly::Node& node, const std::string& statements) {
  const absl::StatusOr<std::string> id = node.NewRequestId();
  if (!id.ok()) return id.status();
  return WriteWithId(node, *id, statements);
}

absl::StatusOr<std::string> NewId(raftly::Node& node) {
  const absl::StatusOr<std::string> id = node.NewRequestId();
  if (!id.ok()) return id.status();
  return "ok " + *id;
}

std::pair<std::string, std::string> SplitFirstWord(const std::string& text) {
  return absl::StrSplit(text, absl::MaxSplits(' ', 1));
}

absl::StatusOr<std::string> Serve(raftly::Node& node, const sql::SqlMachine& machine, const std::string& request) {
  const auto [verb, rest] = SplitFirstWord(request);
  if (verb == "read") return Read(node, machine, rest);
  if (verb == "write") return Write(node, rest);
  if (verb == "id") return NewId(node);
  if (verb == "term") return absl::StrCat("ok ", node.status().term.value);
  if (verb == "once") {
    const auto [id, statements] = SplitFirstWord(rest);
    return WriteWithId(node, id, statements);
  }
  return absl::InvalidArgumentError("unknown request");
}

// ---- Starting ------------------------------------------------------------------------------------------------------

// Each node uses its address as its id. Returns nullopt if the arguments are wrong.
std::optional<raftly::NodeOptions> ParseArguments(const std::vector<std::string>& arguments) {
  constexpr std::string_view kLogBytes = "--log-bytes=";
  // Compaction copies nothing, so it can be frequent. That keeps the log short, all of which a restart must read.
  // In production, raise keep_log_bytes to what is written during the longest restart.
  raftly::NodeOptions options{.application = "sqlite", .accept_joins = true, .snapshot_log_bytes = 8 << 20};
  for (const std::string& argument : arguments) {
    if (argument == "--join") {
      options.join = true;
    } else if (argument.starts_with(kLogBytes)) {
      if (!absl::SimpleAtoi(argument.substr(kLogBytes.size()), &options.snapshot_log_bytes)) return std::nullopt;
    } else {
      if (options.id.empty()) options.id = argument;
      options.members[argument] = argument;
    }
  }
  if (options.id.empty()) return std::nullopt;
  options.directory = "sql-" + options.id;
  options.keep_log_bytes = options.snapshot_log_bytes;
  return options;
}

}  // namespace

int main(int argc, char** argv) {
  std::optional<raftly::NodeOptions> options = ParseArguments({argv + 1, argv + argc});
  if (!options) {
    std::cerr << kUsage;
    return 1;
  }

  sql::SqlMachine machine;  // must outlive the node
  options->on_leading = [&](raftly::Node& leader, raftly::Term, const std::stop_token& lost) {
    sql::CheckWhileLeading(leader, machine, lost);
  };
  const auto node = raftly::Node::Start(*options, machine);
  if (!node.ok()) {
    std::cerr << node.status() << "\n" << kUsage;
    return 1;
  }

  std::ios::sync_with_stdio(false);  // otherwise std::getline takes a lock for each character
  for (std::string request; std::getline(std::cin, request);) {
    const absl::StatusOr<std::string> result = Serve(**node, machine, request);
    const std::string answer = result.ok() ? *result : "failed " + result.status().ToString();
    std::cout << absl::Utf8SafeCEscape(answer) << std::endl;
  }
}
