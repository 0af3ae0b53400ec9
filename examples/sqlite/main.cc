// A replicated SQL service. It answers each line of its standard input with one line. README.md lists the requests.
#include <iostream>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "raftly/node.h"
#include "sql_machine.h"

static std::pair<std::string, std::string> SplitFirstWord(const std::string& text) {
  return absl::StrSplit(text, absl::MaxSplits(' ', 1));
}

// Every attempt has the same id, so the cluster executes the statement at most once.
static absl::StatusOr<std::string> Write(raftly::Node& node, const std::string& id, const std::string& statement) {
  absl::StatusOr<std::string> first = node.Propose(statement, {.request_id = id});
  if (!absl::IsDeadlineExceeded(first.status()) && !absl::IsUnavailable(first.status())) return first;
  const absl::StatusOr<std::string> retry = node.Propose(statement, {.request_id = id});
  return retry.ok() ? retry : first;  // The first attempt may still take effect, whatever the retry's error says.
}

static absl::StatusOr<std::string> Serve(raftly::Node& node, const sql::SqlMachine& machine, const std::string& line) {
  const auto [verb, rest] = SplitFirstWord(line);
  if (verb == "read") return node.Read([&machine, query = rest] { return machine.Query(query); });
  if (verb == "once") return Write(node, SplitFirstWord(rest).first, SplitFirstWord(rest).second);
  if (verb != "id" && verb != "write") return absl::InvalidArgumentError("unknown request");
  const absl::StatusOr<std::string> id = node.NewRequestId();
  if (!id.ok()) return id.status();
  return verb == "id" ? "ok " + *id : Write(node, *id, rest);
}

int main(int argc, char** argv) {
  // Compaction copies nothing, so it can be frequent. That keeps the log short, all of which a restart must read.
  raftly::NodeOptions options{.application = "sqlite", .accept_joins = true, .snapshot_log_bytes = 8 << 20};
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    if (word == "--join") {
      options.join = true;
    } else if (!word.starts_with("--log-bytes=") || !absl::SimpleAtoi(word.substr(12), &options.snapshot_log_bytes)) {
      if (options.id.empty()) options.id = word;
      options.members[word] = word;
    }
  }
  options.directory = "sql-" + options.id;
  options.keep_log_bytes = options.snapshot_log_bytes;
  sql::SqlMachine machine;
  const auto node = raftly::Node::Start(options, machine);
  if (!node.ok()) {
    std::cerr << node.status() << "\nusage: sql-node [--join] [--log-bytes=N] OWN_ADDRESS [PEER_ADDRESS...]\n";
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) {
    const absl::StatusOr<std::string> answer = Serve(**node, machine, line);
    std::cout << absl::Utf8SafeCEscape(answer.ok() ? *answer : "failed " + answer.status().ToString()) << std::endl;
  }
}
