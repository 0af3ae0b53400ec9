#include "chaos/runner/seed.h"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "raftly/advanced/protections.h"

namespace raftly::sim {

SimulationOptions SimulationOf(uint64_t seed, const RunOptions& options) {
  SimulationOptions simulation{.seed = seed, .protections = options.protections};
  if (options.change_members) {
    simulation.members = *options.change_members ? MembershipChangeMode::kAlways : MembershipChangeMode::kDisabled;
  }
  if (options.limit_bandwidth) {
    simulation.bandwidth = *options.limit_bandwidth ? BandwidthMode::kLimited : BandwidthMode::kUnlimited;
  }
  return simulation;
}

std::string ReplayCommand(uint64_t seed, const RunOptions& options) {
  std::string flags = DisabledProtectionNames(options.protections);
  std::erase(flags, ' ');
  if (!flags.empty()) flags.insert(0, " --without ");
  if (options.change_members) flags += *options.change_members ? " --members always" : " --members never";
  if (options.limit_bandwidth) flags += *options.limit_bandwidth ? " --bandwidth limited" : " --bandwidth unlimited";
  return absl::StrReplaceAll(options.replay, {{"{seed}", absl::StrCat(seed)}, {"{flags}", flags}});
}

std::string WritePage(const std::string& html, const RunOptions& options, SeedFailure& failure) {
  const std::string path = absl::StrCat(options.pages, "/seed-", failure.seed, ".html");
  std::error_code error;
  std::filesystem::create_directories(options.pages, error);
  if (!error && !(std::ofstream(path) << html << std::flush)) error.assign(errno, std::generic_category());
  if (error) {
    return absl::StrCat("  page: could not be written to ", path, ": ", error.message(),
                        "; choose another directory with --pages\n");
  }
  failure.page = path;
  return absl::StrCat("  page: ", path, "\n");
}

}  // namespace raftly::sim
