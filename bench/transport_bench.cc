// Benchmarks of GrpcTransport, compared with gRPC alone.
#include <benchmark/benchmark.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "base/clock.h"
#include "base/mutex.h"
#include "bench/samples.h"
#include "raftly/advanced/check.h"
#include "transport/grpc/grpc_transport.h"

namespace raftly::bench {
namespace {

using namespace std::chrono_literals;

constexpr size_t kEntryDataBytes = 64;
// Approximate number of bytes that the encoding adds to a message.
constexpr size_t kMessageOverhead = 20;
// Approximate number of bytes that the encoding adds to each entry.
constexpr size_t kEntryOverhead = 8;

AppendRequest MakeAppend(size_t entries) {
  AppendRequest append{.term = Term{1}, .leader = "node1"};
  for (size_t i = 1; i <= entries; ++i) {
    append.entries.push_back({Index{i}, Term{1}, EntryType::kNormal, Bytes(std::string(kEntryDataBytes, 'x'))});
  }
  return append;
}

// A gRPC client and server that exchange bytes without GrpcTransport. Each has one thread.
class RawGrpc {
 public:
  RawGrpc() {
    int port = 0;
    grpc::ServerBuilder builder;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
    builder.RegisterAsyncGenericService(&service_);
    incoming_ = builder.AddCompletionQueue();
    server_ = builder.BuildAndStart();
    RAFTLY_CHECK(server_ != nullptr, "the raw server does not start");
    stub_ = std::make_unique<grpc::GenericStub>(
        grpc::CreateChannel("127.0.0.1:" + std::to_string(port), grpc::InsecureChannelCredentials()));
    thread_ = std::thread([this] { Serve(); });
  }
  ~RawGrpc() {
    server_->Shutdown();
    {
      MutexLock lock(mutex_);
      stopped_ = true;
      incoming_->Shutdown();
    }
    thread_.join();
  }

  Duration RoundTrip(const grpc::ByteBuffer& request) {
    grpc::ClientContext context;
    grpc::ByteBuffer response;
    grpc::Status status;
    const Time begin = SteadyNow();
    const auto call = stub_->PrepareUnaryCall(&context, "/raw/Echo", request, &outgoing_);
    call->StartCall();
    call->Finish(&response, &status, nullptr);
    void* tag = nullptr;
    bool ok = false;
    RAFTLY_CHECK(outgoing_.Next(&tag, &ok) && ok && status.ok(), "an echo failed");
    return SteadyNow() - begin;
  }

 private:
  struct Call {
    grpc::GenericServerContext context;
    grpc::GenericServerAsyncReaderWriter stream{&context};
    grpc::ByteBuffer request;
  };

  bool Next() {
    void* tag = nullptr;
    bool ok = false;
    return incoming_->Next(&tag, &ok) && ok;
  }

  // gRPC aborts if a call is requested on a queue that has been shut down.
  bool Await(Call& call) {
    MutexLock lock(mutex_);
    if (!stopped_) service_.RequestCall(&call.context, &call.stream, incoming_.get(), incoming_.get(), nullptr);
    return !stopped_;
  }

  // Runs the server, which handles one call at a time.
  void Serve() {
    while (true) {
      Call call;
      if (!Await(call) || !Next()) break;
      call.stream.Read(&call.request, nullptr);
      RAFTLY_CHECK(Next(), "an echo was cut short");
      call.stream.WriteAndFinish(Bytes("ok"), {}, grpc::Status::OK, nullptr);
      RAFTLY_CHECK(Next(), "an echo was cut short");
    }
    while (Next()) {
    }
  }

  static grpc::ByteBuffer Bytes(const std::string& text) {
    const grpc::Slice slice(text);
    return grpc::ByteBuffer(&slice, 1);
  }

  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::ServerCompletionQueue> incoming_;
  std::unique_ptr<grpc::Server> server_;
  grpc::CompletionQueue outgoing_;
  std::unique_ptr<grpc::GenericStub> stub_;
  Mutex mutex_;
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

// Two connected GrpcTransports. The second one replies to each request immediately.
class Pair {
 public:
  Pair() : callee_({.listen_address = "127.0.0.1:0", .peers = {}}) {
    RAFTLY_CHECK(
        callee_
            .Start([](const Request&, ReplyFn reply) { reply(Reply(AppendReply{.term = Term{1}, .success = true})); })
            .ok(),
        "the callee does not start");
    const std::map<NodeId, std::string> peers{{"node2", "127.0.0.1:" + std::to_string(callee_.bound_port())}};
    caller_.emplace(GrpcTransportConfig{.listen_address = "127.0.0.1:0", .peers = peers});
    RAFTLY_CHECK(caller_->Start([](const Request&, ReplyFn reply) { reply(absl::UnavailableError("")); }).ok(),
                 "the caller does not start");
  }

  Duration RoundTrip(AppendRequest request) {
    done_ = false;
    const Time begin = SteadyNow();
    caller_->Call("node2", std::move(request), 5s, [this](const absl::StatusOr<Reply>& reply) {
      RAFTLY_CHECK(reply.ok(), "an append was not answered");
      MutexLock lock(mutex_);
      done_ = true;
      answered_.NotifyOne();
    });
    MutexLock lock(mutex_);
    while (!done_) answered_.Wait(mutex_);
    return SteadyNow() - begin;
  }

 private:
  GrpcTransport callee_;
  std::optional<GrpcTransport> caller_;
  Mutex mutex_;
  CondVar answered_;
  bool done_ = false;
};

// Measures how long it takes to send an append with the given number of entries and to get the reply. For comparison,
// also sends the same number of bytes with gRPC alone.
void TransportRoundTrip(benchmark::State& state) {
  const AppendRequest append = MakeAppend(static_cast<size_t>(state.range(0)));
  const grpc::Slice slice(
      std::string(kMessageOverhead + append.entries.size() * (kEntryDataBytes + kEntryOverhead), 'x'));
  const grpc::ByteBuffer encoded(&slice, 1);
  Pair pair;
  RawGrpc raw;
  raw.RoundTrip(encoded);  // opens the connection before the measurement
  pair.RoundTrip(append);
  Samples samples;
  Samples limit;
  for ([[maybe_unused]] auto _ : state) {
    const Duration took = pair.RoundTrip(append);
    state.SetIterationTime(Seconds(took));
    samples.Add(took);
    limit.Add(raw.RoundTrip(encoded));
  }
  ReportAgainst(state, "gRPC: round trip with " + Counted(append.entries.size(), "entry", "entries"), samples, limit);
}
BENCHMARK(TransportRoundTrip)
    ->ArgName("entries")
    ->Arg(0)
    ->Arg(1)
    ->Arg(64)
    ->UseManualTime()
    ->Unit(benchmark::kMicrosecond)
    ->MinTime(kMinSeconds);

}  // namespace
}  // namespace raftly::bench
