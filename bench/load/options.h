// The command-line options of raftly-load.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/net/address.h"

namespace raftly::load {

struct Options {
  enum class Api { kRaftly, kEtcd };

  bool help = false;
  std::vector<Address> endpoints;
  bool leader = false;  // if true, all connections go to the leader
  Api api = Api::kRaftly;
  size_t connections = 16;
  std::chrono::milliseconds duration{10'000};
  std::chrono::milliseconds warmup{1'000};
  double rate = 0;  // operations per second, or 0 to send as fast as the responses arrive
  int gets = 0;     // percentage of reads; all other operations are writes
  bool stale = false;
  size_t key_bytes = 16;
  size_t value_bytes = 128;
  uint64_t keys = 10'000;
  bool in_order = false;  // if true, the keys are used in ascending order instead of at random
  uint64_t seed = 1;
  enum class Puts { kPlain, kOnce, kConditional };
  // How writes are sent. kOnce adds an Idempotency-Key header. kConditional adds an If-Match header with the expected
  // version of the value.
  Puts puts = Puts::kPlain;
  size_t list = 0;  // if not 0, each read lists this many keys instead of getting one key
  size_t watchers = 0;
  uint64_t prefixes = 1;
  int watched = 100;                     // percentage of writes that change a watched key
  std::vector<Address> watch_endpoints;  // servers that watchers connect to; defaults to `endpoints`
  std::string ca_certificates;           // PEM file with trusted certificate authorities; if set, https is used
  std::string token;
  std::string json;  // path of the JSON report ("-" for standard output); empty for no report
};

// Parses the command line. For an invalid flag, returns InvalidArgument with a one-line message that names the flag and
// its value.
absl::StatusOr<Options> ParseOptions(const std::vector<std::string>& arguments);
std::string Usage();

}  // namespace raftly::load
