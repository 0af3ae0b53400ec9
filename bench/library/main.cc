// Measures the library as an application uses it: three processes, raftly::Node with its defaults, gRPC on loopback,
// commands of 100 bytes, and a state machine that does nothing. The leader keeps a fixed number of commands in flight.
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <iostream>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "bench/load/histogram.h"
#include "raftly/node.h"

namespace {

using Clock = std::chrono::steady_clock;
using Micros = std::chrono::duration<double, std::micro>;

constexpr int kNodes = 3;
constexpr int kFirstPort = 17101;
constexpr size_t kCommandBytes = 100;
constexpr auto kWarmUp = std::chrono::milliseconds(500);
constexpr auto kMeasurement = std::chrono::seconds(2);

struct Nothing : raftly::MemoryStateMachine {
  std::string Apply(std::string_view) override { return {}; }
  std::string Save() const override { return {}; }
  void Load(std::string_view) override {}
};

// The leader's process sends this to its parent when the measurement begins, and again when it has ended.
struct Report {
  uint64_t commands = 0;
  Micros p50{};
  Micros p99{};
};

[[noreturn]] void Quit(const std::string& why) {
  std::cerr << "raftly-library-bench: " << why << '\n';
  _exit(1);
}

void Send(int pipe, const Report& report) {
  if (write(pipe, &report, sizeof report) < 0) Quit("cannot reach the parent process");
}

// Proposes a new command whenever one has completed. Callbacks run one after another, so this class needs no lock.
class Proposer {
 public:
  Proposer(raftly::Node& node, int in_flight, int pipe) : node_(node), in_flight_(in_flight), pipe_(pipe) {}

  void Propose() {
    node_.Propose(std::string(kCommandBytes, 'x'), {}, [this, begin = Clock::now()](const auto& result) {
      if (!result.ok()) Quit("a command has failed: " + result.status().ToString());
      OnCompleted(begin, Clock::now());
    });
  }

 private:
  void OnCompleted(Clock::time_point begin, Clock::time_point now) {
    if (now >= measure_from_) {
      if (latencies_.count() == 0) Send(pipe_, {});
      latencies_.Add(now - begin);
    }
    if (now < measure_from_ + kMeasurement) return Propose();
    if (--in_flight_ == 0) Send(pipe_, {latencies_.count(), latencies_.Quantile(0.5), latencies_.Quantile(0.99)});
  }

  raftly::Node& node_;
  int in_flight_;
  const int pipe_;
  const Clock::time_point measure_from_ = Clock::now() + kWarmUp;
  raftly::load::Histogram latencies_;
};

[[noreturn]] void RunNode(int number, const std::string& directory, int in_flight, int pipe) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  const std::string id = absl::StrCat("n", number);
  raftly::NodeOptions options{.id = id, .directory = directory + "/" + id, .application = "bench"};
  for (int i = 0; i < kNodes; ++i) options.members[absl::StrCat("n", i)] = absl::StrCat("127.0.0.1:", kFirstPort + i);
  options.log_level = raftly::LogLevel::kError;
  options.on_leading = [=](raftly::Node& node, raftly::Term, const std::stop_token&) {
    Proposer proposer(node, in_flight, pipe);
    for (int i = 0; i < in_flight; ++i) proposer.Propose();
    while (true) pause();
  };
  Nothing machine;
  const auto node = raftly::Node::Start(options, machine);
  if (!node.ok()) Quit(node.status().ToString());
  while (true) pause();
}

Micros CpuTimeOf(const std::vector<pid_t>& processes) {
  Micros sum{};
  for (const pid_t process : processes) {
    clockid_t clock{};
    timespec time{};
    if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &time) != 0) Quit("a node has ended");
    sum += std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }
  return sum;
}

void MeasureRow(const std::string& parent, int in_flight) {
  std::string directory = parent + "/raftly-bench-XXXXXX";
  int ends[2];
  if (mkdtemp(directory.data()) == nullptr || pipe(ends) != 0) Quit("cannot create a directory in " + parent);
  std::vector<pid_t> nodes;
  for (int i = 0; i < kNodes; ++i) {
    nodes.push_back(fork());
    if (nodes.back() < 0) Quit("cannot start a process");
    if (nodes.back() == 0) RunNode(i, directory, in_flight, ends[1]);
  }
  close(ends[1]);
  // A node that ends has printed why. No report would follow.
  signal(SIGCHLD, [](int) { _exit(1); });
  const auto receive = [&] {
    Report report;
    if (read(ends[0], &report, sizeof report) <= 0) Quit("the nodes have ended");
    return report;
  };
  receive();
  const Clock::time_point begin = Clock::now();
  const Micros cpu_before = CpuTimeOf(nodes);
  const Report report = receive();
  const Micros cpu = CpuTimeOf(nodes) - cpu_before;
  const std::chrono::duration<double> elapsed = Clock::now() - begin;

  signal(SIGCHLD, SIG_DFL);
  long most_kib = 0;
  for (const pid_t node : nodes) kill(node, SIGKILL);
  for (const pid_t node : nodes) {
    rusage usage{};
    wait4(node, nullptr, 0, &usage);
    most_kib = std::max(most_kib, usage.ru_maxrss);
  }
  close(ends[0]);
  std::filesystem::remove_all(directory);
  const auto commands = static_cast<double>(report.commands);
  std::cout << absl::StrFormat("%9d %11.0f %15.1f %8.0f %8.0f %11d", in_flight, commands / elapsed.count(),
                               cpu.count() / commands, report.p50.count(), report.p99.count(), most_kib / 1024)
            << std::endl;
}

}  // namespace

int main(int argc, char** argv) {
  std::vector<int> rows;
  bool valid = argc > 2;
  for (int i = 2; valid && i < argc; ++i) valid = absl::SimpleAtoi(argv[i], &rows.emplace_back()) && rows.back() > 0;
  if (!valid) {
    std::cerr << "Example: raftly-library-bench /dev/shm 1 64 1024\n\n"
                 "Usage: raftly-library-bench DIRECTORY COMMANDS_IN_FLIGHT...\n";
    return 2;
  }
  std::cout << "in flight  commands/s  CPU µs/command   p50 µs   p99 µs  memory MiB" << std::endl;
  for (const int in_flight : rows) MeasureRow(argv[1], in_flight);
}
