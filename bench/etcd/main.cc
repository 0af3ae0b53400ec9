// raftly-etcd-load measures etcd through its gRPC API, which needs much less CPU time than its JSON gateway.
//
// It takes the flags of raftly-load that describe a plain load, always uses the leader, and prints the same JSON. Like
// etcd's own client, it sends all calls over one connection: --connections is the number of calls in flight.
#include <grpcpp/grpcpp.h>

#include <chrono>
#include <iostream>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/terminal.h"
#include "bench/load/generator.h"
#include "bench/load/options.h"
#include "bench/load/report.h"
#include "etcd.grpc.pb.h"

namespace raftly::load {
namespace {

using SteadyClock = std::chrono::steady_clock;

// Returns a channel to the endpoint that is the leader, or null.
std::shared_ptr<grpc::Channel> ConnectToLeader(const Options& options) {
  for (const Address& address : options.endpoints) {
    auto channel = grpc::CreateChannel(ToString(address), grpc::InsecureChannelCredentials());
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() + std::chrono::seconds(2));
    etcdserverpb::StatusResponse status;
    if (!etcdserverpb::Maintenance::NewStub(channel)->Status(&context, {}, &status).ok()) continue;
    if (status.leader() == status.header().member_id()) return channel;
  }
  return nullptr;
}

// Keeps a fixed number of calls in flight, with one thread.
class EtcdLoad {
 public:
  EtcdLoad(const Options& options, const std::shared_ptr<grpc::Channel>& channel)
      : options_(options),
        stub_(etcdserverpb::KV::NewStub(channel)),
        value_(options.value_bytes, 'v'),
        random_(options.seed),
        calls_(options.connections) {}

  // Counts the calls that start after the warm-up and before the end, as raftly-load does.
  Result Measure() {
    const SteadyClock::time_point begin = SteadyClock::now() + options_.warmup;
    const SteadyClock::time_point end = begin + options_.duration;
    Result result{.elapsed = options_.duration};
    for (auto& slot : calls_) Start(slot);
    void* tag = nullptr;
    bool ok = false;
    for (size_t in_flight = calls_.size(); in_flight > 0 && queue_.Next(&tag, &ok);) {
      auto& slot = *static_cast<std::unique_ptr<Call>*>(tag);
      const SteadyClock::time_point now = SteadyClock::now();
      if (slot->started >= begin) Count(*slot, now, result);
      if (now < end) {
        Start(slot);
      } else {
        --in_flight;
      }
    }
    return result;
  }

 private:
  struct Call {
    SteadyClock::time_point started = SteadyClock::now();
    bool is_get = false;
    grpc::ClientContext context;
    grpc::Status status;
    etcdserverpb::PutResponse put;
    etcdserverpb::RangeResponse range;
  };

  static void Count(const Call& call, SteadyClock::time_point now, Result& result) {
    if (call.status.ok()) {
      (call.is_get ? result.gets : result.puts).Add(now - call.started);
    } else {
      ++result.broken;
    }
  }

  void Start(std::unique_ptr<Call>& slot) {
    slot = std::make_unique<Call>();
    const std::string key = absl::StrFormat("%0*d", static_cast<int>(options_.key_bytes), random_() % options_.keys);
    slot->is_get = static_cast<int>(random_() % 100) < options_.gets;
    if (slot->is_get) {
      etcdserverpb::RangeRequest request;
      request.set_key(key);
      request.set_serializable(options_.stale);
      stub_->AsyncRange(&slot->context, request, &queue_)->Finish(&slot->range, &slot->status, &slot);
    } else {
      etcdserverpb::PutRequest request;
      request.set_key(key);
      request.set_value(value_);
      stub_->AsyncPut(&slot->context, request, &queue_)->Finish(&slot->put, &slot->status, &slot);
    }
  }

  const Options& options_;
  const std::unique_ptr<etcdserverpb::KV::Stub> stub_;
  const std::string value_;
  std::mt19937_64 random_;
  grpc::CompletionQueue queue_;
  std::vector<std::unique_ptr<Call>> calls_;
};

int Fail(const std::string& message) {
  PrintMessages(stderr, absl::StrCat("raftly-etcd-load: ", message, "\n"));
  return 1;
}

int Main(const std::vector<std::string>& arguments) {
  const auto options = ParseOptions(arguments);
  if (!options.ok()) return Fail(std::string(options.status().message()));
  if (options->help) {
    std::cout << "Usage: raftly-etcd-load --endpoints LIST [--connections N] [--duration S] [--warmup S] [--gets P]\n"
                 "         [--stale] [--keys N] [--key-bytes N] [--value-bytes N] [--seed N]\n"
                 "raftly-load --help explains these flags. Its other flags have no effect here.\n";
    return 0;
  }
  const auto channel = ConnectToLeader(*options);
  if (channel == nullptr) return Fail("none of the endpoints is the leader");
  std::cout << JsonReport(*options, EtcdLoad(*options, channel).Measure(), {});
  return 0;
}

}  // namespace
}  // namespace raftly::load

int main(int argc, char** argv) { return raftly::load::Main(std::vector<std::string>(argv + 1, argv + argc)); }
