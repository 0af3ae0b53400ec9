// A replicated counter. Start it in three terminals, each time with another address first:
//
//   counter localhost:7101 localhost:7102 localhost:7103
//
// Press Enter to add one and print the count. The counter works while two of the three processes run, and it survives
// restarts.
#include <chrono>
#include <future>
#include <iostream>
#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "raft/env/posix_files.h"
#include "raft/env/string_state.h"
#include "raft/env/thread_loop.h"
#include "raft/node/raft_node.h"
#include "transport/grpc/grpc_transport.h"

namespace {

class Counter : public raftly::StateMachine {
 public:
  std::string Apply(const raftly::Entry& entry) override {
    // The log also contains entries that Raft creates itself.
    if (entry.data.view() == "increment") ++count_;
    return std::to_string(count_);
  }

  // Raftly takes and loads snapshots of the state with these three methods.
  Format format() const override { return {.name = "counter", .version = 1}; }
  std::unique_ptr<raftly::StateExporter> Save() override {
    return raftly::NewStringStateExporter(std::to_string(count_));
  }
  std::unique_ptr<raftly::StateImporter> Load(uint32_t /*version*/, raftly::Index /*at*/) override {
    return raftly::NewStringStateImporter([this](const std::string& state) {
      return std::istringstream(state) >> count_ ? absl::OkStatus() : absl::DataLossError("not a count");
    });
  }

 private:
  uint64_t count_ = 0;
};

// Returns the new count, once a majority of the nodes has stored the command.
absl::StatusOr<std::string> Increment(raftly::RaftNode& node, raftly::Time deadline) {
  std::promise<absl::StatusOr<raftly::Applied>> promise;
  auto future = promise.get_future();
  node.Propose("increment", deadline, [promise = std::move(promise)](absl::StatusOr<raftly::Applied> applied) mutable {
    promise.set_value(std::move(applied));
  });
  const absl::StatusOr<raftly::Applied> applied = future.get();
  if (!applied.ok()) return applied.status();
  return applied->result;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) {
    std::cerr << "usage: counter OWN_ADDRESS [PEER_ADDRESS...]\n";
    return 2;
  }
  // In this example, the address of a node also serves as its id.
  const std::string self = argv[1];
  const std::vector<std::string> peers(argv + 2, argv + argc);

  raftly::GrpcTransportConfig network{.listen_address = self};
  for (const std::string& peer : peers) network.peers[peer] = peer;
  raftly::GrpcTransport transport(network);
  raftly::ThreadLoop loop("node"), disk("disk"), snapshots("snapshots"), apply("apply");
  const auto files = raftly::NewPosixFileSystem();
  const raftly::Environment environment{loop, disk, snapshots, apply, *files, transport, std::random_device()()};

  Counter counter;
  raftly::NodeConfig config{.core = {.self = self, .peers = peers}, .data_dir = "counter-" + self};
  config.forward = true;  // followers forward commands to the leader
  raftly::RaftNode node(config, environment, counter, /*observer=*/nullptr);
  const absl::Status started = node.Start();

  if (started.ok()) {
    std::cerr << "Enter adds one, and Ctrl-D stops this node.\n";
    for (std::string line; std::getline(std::cin, line);) {
      const auto count = Increment(node, loop.Now() + std::chrono::seconds(5));
      std::cout << (count.ok() ? *count : count.status().ToString()) << std::endl;
    }
    node.Stop();
  } else {
    std::cerr << started << "\n";
  }
  // The threads must stop before the node is destroyed.
  for (raftly::ThreadLoop* thread : {&apply, &snapshots, &disk, &loop}) thread->Stop();
  return started.ok() ? 0 : 1;
}
