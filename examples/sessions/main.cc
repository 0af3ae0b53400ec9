// Tests in the simulator that no session expires early, and that every abandoned one expires.
#include "raftly/sim/runner.h"
#include "sessions.h"

namespace sim = raftly::sim;
using namespace std::chrono_literals;

class SessionsSimulation : public sim::Application<Sessions> {
 public:
  // A leader's clock may run fast, which shortens a session accordingly.
  explicit SessionsSimulation(const sim::Profile& profile)
      : shortest_life_(raftly::Duration(Sessions::kTimeToLive) * (1'000'000 - profile.clock_drift_ppm) / 1'000'000) {}

  std::unique_ptr<Sessions> NewStateMachine() override { return std::make_unique<Sessions>(); }
  raftly::NodeOptions Options() override { return {.tick_interval = 200ms}; }
  uint64_t Digest(const Sessions& sessions) override { return raftly::HashOf(sessions.Save()); }

  // Each client has two sessions, which it often reads and rarely renews.
  sim::Request NextRequest(raftly::Random& random, const sim::Client& client) override {
    const std::string name = std::to_string(client.id) + (random.Chance(500) ? "a" : "b");
    return client.only_writes || random.Chance(100) ? sim::Request::Write("renew " + name) : sim::Request::Read(name);
  }

  std::string Read(const Sessions& sessions, std::string_view name) override {
    return sessions.IsAlive(std::string(name)) ? "alive" : "expired";
  }

  absl::Status OnCompleted(const sim::Operation& operation) override {
    if (operation.outcome != sim::Operation::Outcome::kOk) return absl::OkStatus();
    const std::string& command = operation.request.command;
    if (!operation.request.is_read) alive_until_[command.substr(6)] = operation.invoked + shortest_life_;
    if (operation.response == "expired" && operation.returned < alive_until_[command])
      return absl::InternalError("session " + command + " has expired early");
    return absl::OkStatus();
  }

  absl::Status CheckEventually(const Sessions& sessions) override {
    return sessions.empty() ? absl::OkStatus() : absl::InternalError("a session never expires");
  }

 private:
  const raftly::Duration shortest_life_;
  std::map<std::string, raftly::Time> alive_until_;
};

int main(int argc, char** argv) { return sim::Main(sim::FactoryOf<SessionsSimulation>(), argc, argv); }
