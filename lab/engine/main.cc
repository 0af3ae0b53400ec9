// The lab's engine: the commands of raftly-lab that the lab's page runs in a browser (see README.md in this folder).
#include <optional>

#include "lab/cli/commands.h"

int main(int argc, char** argv) {
  raftly::ExitWhenMemoryRunsOut();
  const auto line = raftly::ParseLabCommandLine({argv + 1, argv + argc});
  if (!line) return raftly::kExitBadDocument;
  const std::optional<int> exit_code = raftly::RunPortableCommand(*line);
  return exit_code ? *exit_code : raftly::PrintError("the engine does not have this command");
}
