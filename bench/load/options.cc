#include "bench/load/options.h"

#include <charconv>
#include <fstream>
#include <map>
#include <type_traits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/flags.h"
#include "base/secrets.h"

namespace raftly::load {
namespace {

absl::Status FlagError(const std::string& flag, const std::string& value, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat("flag --", flag, ": \"", WithoutSecrets(value), "\": ", why));
}

template <class Number>
absl::Status SetNumber(const std::string& flag, const std::string& value, Number& out, Number least, Number most) {
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), out);
  if (error == std::errc() && end == value.data() + value.size() && out >= least && out <= most) {
    return absl::OkStatus();
  }
  return FlagError(flag, value, absl::StrCat("expected a number from ", least, " to ", most));
}

template <class Number>
Flag NumberFlag(Number& out, std::type_identity_t<Number> least, std::type_identity_t<Number> most) {
  return ValueFlag(SetNumber<Number>, out, least, most);
}

absl::Status SetSeconds(const std::string& flag, const std::string& value, std::chrono::milliseconds& out) {
  double seconds = 0;
  absl::Status status = SetNumber(flag, value, seconds, 0.0, 86400.0);
  out = std::chrono::milliseconds(static_cast<int64_t>(seconds * 1000));
  return status;
}

absl::Status SetEndpoints(const std::string& flag, const std::string& value, std::vector<Address>& out) {
  out.clear();
  for (size_t begin = 0; begin <= value.size();) {
    const size_t end = std::min(value.find(',', begin), value.size());
    const std::string item = value.substr(begin, end - begin);
    auto address = ParseAddress(item);
    if (!address.ok()) return FlagError(flag, item, std::string(address.status().message()));
    if (address->host.empty()) address->host = "127.0.0.1";
    out.push_back(*std::move(address));
    begin = end + 1;
  }
  return absl::OkStatus();
}

absl::Status SetWord(const std::string& flag, const std::string& value, bool& out, const char* off, const char* on) {
  if (value != off && value != on) return FlagError(flag, value, absl::StrCat("expected ", off, " or ", on));
  out = value == on;
  return absl::OkStatus();
}

absl::Status SetApi(const std::string& flag, const std::string& value, Options::Api& out) {
  bool etcd = false;
  absl::Status status = SetWord(flag, value, etcd, "raftly", "etcd");
  out = etcd ? Options::Api::kEtcd : Options::Api::kRaftly;
  return status;
}

absl::Status SetPuts(const std::string& flag, const std::string& value, Options::Puts& out) {
  const std::map<std::string, Options::Puts> kinds = {
      {"plain", Options::Puts::kPlain}, {"once", Options::Puts::kOnce}, {"conditional", Options::Puts::kConditional}};
  if (!kinds.contains(value)) return FlagError(flag, value, "expected plain, once or conditional");
  out = kinds.at(value);
  return absl::OkStatus();
}

absl::Status SetText(const std::string&, const std::string& value, std::string& out) {
  out = value;
  return absl::OkStatus();
}

absl::Status SetToken(const std::string& flag, const std::string& value, std::string& out) {
  std::ifstream(value) >> out;
  return out.empty() ? FlagError(flag, WithoutSecrets(flag, value), "the file contains no token") : absl::OkStatus();
}

absl::Status SetOutput(const std::string& flag, const std::string& value, std::string& out) {
  out = value;
  return value.empty() ? FlagError(flag, value, "expected a file, or - for standard output") : absl::OkStatus();
}

FlagTable FlagsOf(Options& o) {
  return FlagTable({
      {"endpoints", ListFlag(SetEndpoints, o.endpoints)},
      {"leader", SwitchFlag(o.leader)},
      {"api", ValueFlag(SetApi, o.api)},
      {"consistency", ValueFlag(SetWord, o.stale, "linearizable", "stale")},
      {"connections", NumberFlag(o.connections, 1, 10'000)},
      {"duration", ValueFlag(SetSeconds, o.duration)},
      {"warmup", ValueFlag(SetSeconds, o.warmup)},
      {"ca", ValueFlag(SetText, o.ca_certificates)},
      {"token-file", ValueFlag(SetToken, o.token)},
      {"puts", ValueFlag(SetPuts, o.puts)},
      {"list", NumberFlag(o.list, 1, 1000)},
      {"watchers", NumberFlag(o.watchers, 1, 50'000)},
      {"prefixes", NumberFlag(o.prefixes, 1, 50'000)},
      {"watched", NumberFlag(o.watched, 0, 100)},
      {"watch-endpoints", ListFlag(SetEndpoints, o.watch_endpoints)},
      {"rate", NumberFlag(o.rate, 0, 1e7)},
      {"gets", NumberFlag(o.gets, 0, 100)},
      {"key-bytes", NumberFlag(o.key_bytes, 1, 1024)},
      {"value-bytes", NumberFlag(o.value_bytes, 0, 1 << 20)},
      {"keys", NumberFlag(o.keys, 1, 1'000'000'000)},
      {"order", ValueFlag(SetWord, o.in_order, "random", "ascending")},
      {"seed", NumberFlag(o.seed, 0, UINT64_MAX)},
      {"json", ValueFlag(SetOutput, o.json)},
      {"help", SwitchFlag(o.help)},
  });
}

}  // namespace

absl::StatusOr<Options> ParseOptions(const std::vector<std::string>& arguments) {
  Options options;
  const auto operands = FlagsOf(options).Parse(arguments);
  if (!operands.ok()) return operands.status();
  if (!operands->empty()) return absl::InvalidArgumentError(absl::StrCat("unexpected \"", operands->front(), "\""));
  if (options.help) return options;
  if (options.endpoints.empty()) return absl::InvalidArgumentError("flag --endpoints is missing");
  if (options.duration.count() == 0) return FlagError("duration", "0", "must be greater than 0");
  return options;
}

std::string Usage() {
  return R"(example: raftly-load --endpoints localhost:8001 --connections 64 --gets 50

usage: raftly-load --endpoints HOST:PORT,... [flags]

  --endpoints ADDR,...  HTTP addresses of the cluster; connections are
                        distributed over them
  --leader              open all connections to the leader
  --api API             raftly (default) or etcd (its JSON gateway, /v3/kv)
  --connections N       number of connections, each with one request at a time
                        (default 16)
  --duration S          seconds to measure (default 10)
  --warmup S            seconds of load before the measurement (default 1)
  --rate R              open loop: start R operations per second, even if the
                        server is slow; the latency counts from the scheduled
                        time. 0 (default): closed loop
  --gets PERCENT        percentage of reads (default 0: only writes)
  --consistency MODE    consistency of reads: linearizable (default) or stale
  --key-bytes N         length of keys (default 16)
  --value-bytes N       length of values (default 128)
  --keys N              number of different keys (default 10000)
  --order ORDER         order of keys: random (default) or ascending, which
                        fills a cluster
  --seed N              seed for random keys (default 1)
  --puts KIND           plain (default), once (with an Idempotency-Key) or
                        conditional (each connection writes its own key, with
                        If-Match)
  --list N              reads list N keys instead of getting one
  --watchers N          number of clients that watch for changes; prints the
                        time from sending a write to its event
  --prefixes N          number of key prefixes that they watch (default 1)
  --watched PERCENT     percentage of writes to keys with these prefixes
                        (default 100)
  --watch-endpoints ADDR,...
                        HTTP addresses for the watchers (default: --endpoints)
  --ca FILE             use https, and trust these certificate authorities
  --token-file FILE     file that contains a token
  --json FILE           write the result as JSON to FILE, or to standard output
                        for -
)";
}

}  // namespace raftly::load
