// Prints the facts about the protocol between nodes or about the HTTP API, for interface.py.
#include <iostream>
#include <string>
#include <vector>

#include "tests/compatibility/interface.h"

int main(int argc, char** argv) {
  namespace compatibility = raftly::compatibility;
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  compatibility::Facts facts;
  if (arguments.size() == 1 && arguments[0] == "wire") {
    facts = compatibility::WireFacts();
  } else if (arguments.size() == 2 && arguments[0] == "http") {
    facts = compatibility::HttpFacts(arguments[1]);
  } else {
    std::cerr << "usage: print_interface wire | http OPENAPI_FILE\n";
    return 2;
  }
  for (const std::string& fact : facts) std::cout << fact << "\n";
}
