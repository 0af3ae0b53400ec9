// raftly-client, the command-line client. Run it with -help for all commands.
#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "base/terminal.h"
#include "server/client/command_line.h"
#include "server/client/commands.h"

namespace {

int Fail(const absl::Status& status) {
  raftly::PrintMessages(stderr, "raftly-client: " + std::string(status.message()) + "\n");
  return static_cast<int>(raftly::ExitCode::kError);
}

int PrintHelp(const std::string& command) {
  const absl::StatusOr<std::string> usage = raftly::ClientUsage(command);
  if (!usage.ok()) return Fail(usage.status());
  std::fputs(usage->c_str(), stdout);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (arguments.empty()) {
    std::fputs(raftly::ClientUsage()->c_str(), stderr);
    return static_cast<int>(raftly::ExitCode::kError);
  }
  const auto is_help = [](const std::string& word) { return word == "-h" || word == "-help" || word == "--help"; };
  if (std::any_of(arguments.begin(), std::find(arguments.begin(), arguments.end(), "--"), is_help))
    return PrintHelp({});
  const auto name = arguments.begin() + (arguments[0].find(':') == std::string::npos ? 0 : 1);
  if (name != arguments.end() && *name == "help") return PrintHelp(absl::StrJoin(name + 1, arguments.end(), " "));
  if (arguments[0] == "-version" || arguments[0] == "--version") {
    std::puts("raftly " RAFTLY_VERSION);
    return 0;
  }
  const auto command = raftly::ParseClientCommand(arguments);
  return command.ok() ? static_cast<int>(raftly::RunClientCommand(*command, stdout, stderr)) : Fail(command.status());
}
