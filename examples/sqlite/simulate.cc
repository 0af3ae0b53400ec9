// Runs the SQL service in the simulator. --help lists the flags.
#include "raftly/sim/runner.h"
#include "sql_simulation.h"

int main(int argc, char** argv) { return raftly::sim::Main(raftly::sim::FactoryOf<sql::SqlSimulation>(), argc, argv); }
