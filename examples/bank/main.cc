// Tests the bank in the simulator. The bank has a bug, which docs/simulator.md helps you find.
#include "bank_simulation.h"
#include "raftly/sim/runner.h"

int main(int argc, char** argv) {
  return raftly::sim::Main(raftly::sim::FactoryOf<bank::BankSimulation>(), argc, argv);
}
