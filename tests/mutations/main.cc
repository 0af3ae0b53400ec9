// The program behind `make mutants`. It runs all mutation tests and prints which test or simulator check detected each
// mutation.
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/mutations/mutations.h"

int main() {
  constexpr char kRow[] = "%-46s %-7s %-7s %s%s\n";
  std::printf(kRow, "protection off", "seeds", "CPU s", "caught by", "");
  int passed = 0;
  int failed = 0;
  double cpu_seconds = 0;
  for (const raftly::Mutation& mutation : raftly::AllMutations()) {
    const raftly::MutationResult result = raftly::RunMutation(mutation);
    ++(result.caught ? passed : failed);
    const std::string seeds = result.seeds == 0 ? "-" : absl::StrCat(result.seeds);
    const std::string cpu = result.seeds == 0 ? "-" : absl::StrFormat("%.2f", result.cpu_seconds);
    cpu_seconds += result.cpu_seconds;
    std::printf(kRow, mutation.off.c_str(), seeds.c_str(), cpu.c_str(), result.by.c_str(),
                result.caught ? "" : absl::StrCat("  NOT CAUGHT: ", result.why).c_str());
    std::fflush(stdout);
  }
  std::printf("the simulator searched for %.1f CPU seconds\n", cpu_seconds);
  std::printf("%d passed, %d failed\n", passed, failed);
  return failed == 0 ? 0 : 1;
}
