// A replicated counter. Start it in three terminals, each time with another address first:
//
//   counter localhost:7101 localhost:7102 localhost:7103
#include <iostream>
#include <stdexcept>
#include <string>

#include "raftly/node.h"

struct Counter : raftly::MemoryStateMachine {
  std::string Apply(std::string_view command) override {
    if (command != "increment") throw std::runtime_error("unknown command: upgrade this node");
    return std::to_string(++count);
  }
  std::string Save() const override { return std::to_string(count); }
  void Load(std::string_view state) override { count = std::stoull(std::string(state)); }
  uint64_t count = 0;
};

int main(int argc, char** argv) {
  if (argc < 2) {
    std::cerr << "usage: counter OWN_ADDRESS [PEER_ADDRESS...]\n";
    return 2;
  }
  // In this example, the address of a node also serves as its id.
  const std::string self = argv[1];
  raftly::NodeOptions options{.id = self, .directory = "counter-" + self, .application = "counter"};
  for (int i = 1; i < argc; ++i) options.members[argv[i]] = argv[i];

  Counter counter;
  const auto node = raftly::Node::Start(options, counter);
  if (!node.ok()) {
    std::cerr << node.status() << "\n";
    return 1;
  }
  std::cerr << "Enter adds one, and Ctrl-D stops this node.\n";
  for (std::string line; std::getline(std::cin, line);) {
    const absl::StatusOr<std::string> count = (*node)->Propose("increment");
    std::cout << (count.ok() ? *count : count.status().ToString()) << std::endl;
  }
}
