// Sends random messages to one core: 100,000 in this test, ten million in `make release-check`.
//
// The test consists of numbered episodes. RAFTLY_FUZZ_EPISODE=<number> runs only the one with that number.
#include "tests/core/support/message_fuzzer.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace raftly {
namespace {

constexpr int kStepsPerEpisode = 400;
constexpr uint64_t kMessages = 100'000;

uint64_t FromEnvironment(const char* name, uint64_t otherwise) {
  uint64_t value = 0;
  const char* text = std::getenv(name);
  return text != nullptr && absl::SimpleAtoi(text, &value) ? value : otherwise;
}

// Holds "RAFTLY_FUZZ_EPISODE=<number>", the setting that reproduces the current fuzzer run. A signal handler prints it
// if the Raft core aborts.
char episode_line[64];
void PrintEpisode(int) { [[maybe_unused]] const ssize_t written = write(2, episode_line, sizeof(episode_line)); }

std::string Trace(uint64_t episode) {
  MessageFuzzer fuzzer(episode, /*tracing=*/true);
  const std::string violation = fuzzer.Run(kStepsPerEpisode);
  return absl::StrCat(absl::StrJoin(fuzzer.trace(), "\n"), "\n", violation);
}

uint64_t RunEpisode(uint64_t episode) {
  snprintf(episode_line, sizeof(episode_line), "RAFTLY_FUZZ_EPISODE=%llu\n", static_cast<unsigned long long>(episode));
  MessageFuzzer fuzzer(episode);
  EXPECT_EQ(fuzzer.Run(kStepsPerEpisode), "") << "episode " << episode << ":\n" << Trace(episode);
  return fuzzer.tally().messages;
}

TEST(Fuzz, RandomMessagesViolateNoInvariant) {
  const auto before = std::signal(SIGABRT, PrintEpisode);
  const uint64_t wanted = FromEnvironment("RAFTLY_FUZZ_MESSAGES", kMessages);
  const uint64_t only = FromEnvironment("RAFTLY_FUZZ_EPISODE", 0);
  uint64_t messages = 0;
  if (only != 0) RunEpisode(only);
  for (uint64_t episode = 1; only == 0 && messages < wanted && !HasFailure(); ++episode)
    messages += RunEpisode(episode);
  std::printf("%llu messages\n", static_cast<unsigned long long>(messages));
  std::signal(SIGABRT, before);
}

TEST(Fuzz, RandomMessagesReachAllPartsOfTheProtocol) {
  MessageFuzzer::Tally sum;
  for (uint64_t episode = 1; episode <= 150; ++episode) {
    MessageFuzzer fuzzer(episode);
    ASSERT_EQ(fuzzer.Run(kStepsPerEpisode), "");
    sum.accepted += fuzzer.tally().accepted;
    sum.rejected += fuzzer.tally().rejected;
    sum.committed += fuzzer.tally().committed;
    sum.truncated += fuzzer.tally().truncated;
    sum.led += fuzzer.tally().led;
    sum.installed += fuzzer.tally().installed;
    sum.sent += fuzzer.tally().sent;
    sum.read += fuzzer.tally().read;
    sum.read_index_replies += fuzzer.tally().read_index_replies;
    sum.leadership_transfers += fuzzer.tally().leadership_transfers;
  }
  EXPECT_GT(sum.accepted, 1000u);
  EXPECT_GT(sum.read_index_replies, 100u);
  EXPECT_GT(sum.leadership_transfers, 30u);
  EXPECT_GT(sum.rejected, 1000u);
  EXPECT_GT(sum.committed, 300u);
  EXPECT_GT(sum.truncated, 50u);
  EXPECT_GT(sum.led, 30u);
  EXPECT_GT(sum.installed, 30u);
  EXPECT_GT(sum.sent, 20u);
  EXPECT_GT(sum.read, 50u);
}

}  // namespace
}  // namespace raftly
