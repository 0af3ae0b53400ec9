// The fuzz targets. Each one tests code that reads bytes from outside, and checks properties that must hold for any
// input.
//
// `tools/fuzz.sh` builds each target as a libFuzzer program. fuzz_test, which is part of `make test`, runs all targets
// with the inputs in tests/fuzz/corpus and with small mutations of them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace raftly::fuzz {

// Each Fuzz function runs one target. If a property does not hold, it aborts the process. Each Seeds function returns
// valid inputs, from which the fuzzer starts.
void FuzzCommand(std::string_view input);
std::vector<std::string> CommandSeeds();
void FuzzExperiment(std::string_view input);
std::vector<std::string> ExperimentSeeds();
void FuzzHttp(std::string_view input);
std::vector<std::string> HttpSeeds();
void FuzzJson(std::string_view input);
std::vector<std::string> JsonSeeds();
void FuzzNode(std::string_view input);
std::vector<std::string> NodeSeeds();
void FuzzPeers(std::string_view input);
std::vector<std::string> PeersSeeds();
void FuzzSettings(std::string_view input);
std::vector<std::string> SettingsSeeds();
void FuzzSnapshot(std::string_view input);
std::vector<std::string> SnapshotSeeds();
void FuzzWal(std::string_view input);
std::vector<std::string> WalSeeds();

struct Target {
  const char* name;
  void (*run)(std::string_view input);
  std::vector<std::string> (*seeds)();
};

inline constexpr Target kTargets[] = {
    {"command", FuzzCommand, CommandSeeds},
    {"experiment", FuzzExperiment, ExperimentSeeds},
    {"http", FuzzHttp, HttpSeeds},
    {"json", FuzzJson, JsonSeeds},
    {"node", FuzzNode, NodeSeeds},
    {"peers", FuzzPeers, PeersSeeds},
    {"settings", FuzzSettings, SettingsSeeds},
    {"snapshot", FuzzSnapshot, SnapshotSeeds},
    {"wal", FuzzWal, WalSeeds},
};

}  // namespace raftly::fuzz
