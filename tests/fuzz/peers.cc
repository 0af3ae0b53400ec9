// Fuzzes messages from peers. The bytes are parsed as protobuf, decoded by the transport and passed to a Raft core, in
// any order, together with disk, clock and client events. CoreChecker's invariants must hold, and the core must not
// abort.
#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "raftly/advanced/check.h"
#include "tests/core/support/core_checker.h"
#include "tests/core/support/driver.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"
#include "transport/grpc/grpc_versions.h"
#include "transport/grpc/wire.h"

namespace raftly::fuzz {
namespace {

constexpr int kMaxSteps = 64;
// Each fuzzing step is selected by one input byte. Bytes from this value up to 95 select the rarer requests:
// TimeoutNow, FetchEntries and FetchSnapshot.
constexpr uint8_t kFirstRareRequest = 84;

// ---- Decoding of messages ------------------------------------------------------------------------------------------

// Decodes a message as the transport does. Returns nullopt if the bytes are not a valid message of this type. Also
// checks that the message stays the same when it is encoded and decoded again.
template <class Message>
auto Received(std::string_view bytes) {
  Message message;
  using Value = typename decltype(Decode(Message()))::value_type;
  std::optional<Value> none;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return none;
  auto decoded = Decode(std::move(message));
  if (!decoded.ok()) {
    RAFTLY_CHECK(absl::IsInvalidArgument(decoded.status()) && !decoded.status().message().empty(),
                 "a message is rejected without a reason");
    return none;
  }
  const auto again = Decode(Encode(*decoded));
  RAFTLY_CHECK(again.ok() && *again == *decoded, "encoding and decoding a message gives a different one");
  return std::optional<Value>(*std::move(decoded));
}

template <class Variant, class Message>
std::optional<Variant> ReceivedAs(std::string_view bytes) {
  auto message = Received<Message>(bytes);
  return message ? std::optional<Variant>(*std::move(message)) : std::nullopt;
}

std::optional<Request> RequestOf(uint8_t kind, std::string_view bytes) {
  switch (kind < kFirstRareRequest ? kind % 6 : kind % 4 + 6) {
    case 0:
      return ReceivedAs<Request, pb::VoteRequest>(bytes);
    case 1:
      return ReceivedAs<Request, pb::InstallSnapshotRequest>(bytes);
    case 2:
      return ReceivedAs<Request, pb::ReadIndexRequest>(bytes);
    case 3: {
      pb::ReplicateRequest message;
      if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
      auto request = DecodeRequest(message);
      return request.ok() ? std::optional<Request>(*std::move(request)) : std::nullopt;
    }
    case 6:
      return ReceivedAs<Request, pb::TimeoutNowRequest>(bytes);
    case 7:
      return ReceivedAs<Request, pb::FetchEntriesRequest>(bytes);
    case 8:
      return ReceivedAs<Request, pb::FetchSnapshotRequest>(bytes);
    case 9:
      return ReceivedAs<Request, pb::IdentifyRequest>(bytes);
    default:
      return ReceivedAs<Request, pb::AppendEntriesRequest>(bytes);
  }
}

std::optional<Reply> ReplyOf(const Request& asked, std::string_view bytes) {
  if (std::holds_alternative<VoteRequest>(asked)) return ReceivedAs<Reply, pb::VoteResponse>(bytes);
  if (std::holds_alternative<InstallSnapshotRequest>(asked))
    return ReceivedAs<Reply, pb::InstallSnapshotResponse>(bytes);
  if (std::holds_alternative<IdentifyRequest>(asked)) return ReceivedAs<Reply, pb::IdentifyResponse>(bytes);
  if (std::holds_alternative<TimeoutNowRequest>(asked)) return ReceivedAs<Reply, pb::TimeoutNowResponse>(bytes);
  pb::ReplicateResponse message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  auto reply = DecodeReply(message);
  return reply.ok() ? std::optional<Reply>(*std::move(reply)) : std::nullopt;
}

// ---- The core under test -------------------------------------------------------------------------------------------

NodeSetup StartOf(Input& input) {
  static constexpr const char* kLogs[] = {"", "1:1", "1:1 1:2 2:3", "1:1 2:2 2:3 4:4 4:5"};
  const uint8_t what = input.Byte();
  NodeSetup start{.servers = 1u + what % 5, .log = kLogs[what / 5 % 4], .protections = {}};
  start.joins = what >= 240;
  start.limits = {.entries_per_append = 2, .bytes_per_append = 64, .appends_in_flight = 2};
  if (what / 20 % 2 == 1) start.limits.bytes_in_memory = 0;
  return start;
}

class CoreFuzzer {
 public:
  explicit CoreFuzzer(const NodeSetup& start) : node_(start), checker_(node_, start.servers) {}

  void Run(Input& input) {
    for (int step = 0; step < kMaxSteps && !input.empty(); ++step) {
      Step(input.Byte(), input);
      while (core().HasCommittedEntries()) node_.Step(LogReadDone{.reader = "nobody", .entries = {}});
      checker_.Check();
      RAFTLY_CHECK(checker_.violation().empty(), checker_.violation().c_str());
    }
  }

 private:
  // Performs one fuzzing step. The first argument selects the kind of step, and `input` supplies any message contents.
  void Step(uint8_t what, Input& input) {
    if (what < 96) return Receive(what, input.Chunk());
    if (what < 160) return Answer(what, input.Chunk());
    if (what < 200) return RunDisk(what);
    if (what < 230) return AdvanceTime(what);
    Action(what);
  }

  void Receive(uint8_t kind, std::string_view bytes) {
    // The core sees none of these messages, or only rarely, so their decoding is checked here.
    Received<pb::IdentifyResponse>(bytes);
    Received<pb::JoinRequest>(bytes);
    Received<pb::JoinResponse>(bytes);
    auto request = RequestOf(kind, bytes);
    // Skip malformed requests. Also skip the request types that a real node handles in RaftNode, outside the core.
    if (!request || std::holds_alternative<ForwardRequest>(*request) ||
        std::holds_alternative<FetchEntriesRequest>(*request) ||
        std::holds_alternative<FetchSnapshotRequest>(*request)) {
      return;
    }
    const CallId call{++last_request_};
    checker_.OnRequest(call, *request);
    node_.Step(RequestReceived{call, *std::move(request)});
  }

  void Answer(uint8_t which, std::string_view bytes) {
    std::deque<Call>& calls = checker_.open_calls();
    if (calls.empty()) return;
    const Call call = calls[which % calls.size()];
    if (which % 16 != 0) std::erase_if(calls, [&](const Call& other) { return other.id == call.id; });
    auto reply = ReplyOf(call.request, bytes);
    if (!reply && which % 8 == 7 && std::holds_alternative<InstallSnapshotRequest>(call.request))
      return void(node_.Step(ChunkUnavailable{call.id}));
    if (!reply) return void(node_.Step(CallDone{call.id, std::nullopt, which % 2 == 0}));
    if (std::holds_alternative<ForwardReply>(*reply)) return;
    node_.Step(CallDone{call.id, *std::move(reply)});
  }

  // Completes at most one pending disk operation. Completing several could load a snapshot and commit entries in the
  // same fuzzing step, which the invariant checker (CoreChecker) does not support.
  void RunDisk(uint8_t what) {
    if (node_.disk_is_busy() && what < 190) return what % 4 == 0 ? node_.StoreWrite() : node_.FinishWrite();
    if (!node_.reads.empty() && what < 195) return node_.FinishRead();
    if (node_.chunks.empty()) return;
    const uint64_t size = node_.chunks.front().request.size;
    what % 8 == 7 ? node_.StoreChunk(size / 2, /*complete=*/false) : node_.StoreChunk(size);
  }

  void AdvanceTime(uint8_t what) {
    if (what % 3 == 0) return node_.AdvanceClock(std::chrono::milliseconds(what));
    if (core().next_deadline() != kNever) node_.TimeOut();
  }

  void Action(uint8_t what) {
    if (what == 239) return void(node_.TransferLeadership());
    if (what < 240) return void(node_.Propose());
    if (what < 244) return void(node_.Read(what % 2 == 0));
    if (what < 248) return void(node_.Step(SpaceChanged{static_cast<DiskSpace>(what % 3)}));
    if (what < 252) return TakeSnapshot(what);
    if (what < 254) return void(node_.Step(PeerFailureSuspected{.peer = core().leader()}));
    node_.Crash();
    checker_.OnCrash();
  }

  void TakeSnapshot(uint8_t what) {
    const Index to = std::min(core().applying_index(), core().stable());
    if (to <= std::max(core().snapshot().index, core().log().base().index)) return;
    node_.TakeSnapshot(to.value, what % 2 == 0 ? to.value : to.value - 1);
  }

  const RaftCore& core() const { return node_.core(); }

  DrivenNode node_;
  CoreChecker checker_;
  uint64_t last_request_ = 0;
};

// ---- Seeds ---------------------------------------------------------------------------------------------------------

template <class Message>
std::string Step(uint8_t what, const Message& message) {
  std::string step(1, static_cast<char>(what));
  AppendChunk(step, Encode(message).SerializeAsString());
  return step;
}

template <class Message>
std::string OnStream(uint8_t what, const Message& message) {
  pb::ReplicateResponse answer;
  EncodeReply(message, answer);
  std::string step(1, static_cast<char>(what));
  AppendChunk(step, answer.SerializeAsString());
  return step;
}

constexpr uint8_t kVote = 0, kInstallSnapshotStep = 1, kReadIndex = 2, kAppend = 4, kAnswer = 97, kTimeoutNow = 84,
                  kFetchEntries = 85, kFetchSnapshot = 86, kIdentify = 87;
const std::string kDisk = "\xa1", kTimeout = "\xc9", kPropose = "\xe8", kRead = "\xf1", kSnapshot = "\xf8",
                  kCrash = "\xff", kTransferLeadership = "\xef";

AppendRequest AppendOf(uint64_t term, LogPosition prev, const std::vector<Term>& terms, uint64_t commit) {
  AppendRequest append{.term = {term}, .leader = "b", .prev = prev, .commit = {commit}};
  for (const Term entry_term : terms) {
    append.entries.push_back({.index = prev.index + append.entries.size() + 1, .term = entry_term, .data = Bytes("x")});
  }
  append.leader_last = prev.index + terms.size();
  return append;
}

}  // namespace

void FuzzPeers(std::string_view input) {
  static const GrpcLogRedirection silent(nullptr);
  Input bytes(input);
  const NodeSetup start = StartOf(bytes);
  CoreFuzzer fuzzer(start);
  fuzzer.Run(bytes);
}

std::vector<std::string> PeersSeeds() {
  const std::string follower("\x02"), empty_leader("\x02"), long_log("\x0c"), on_disk("\x20");
  const std::string elected = kTimeout + Step(kAnswer, VoteReply{{1}, true}) + Step(kAnswer, VoteReply{{1}, true}) +
                              kDisk + Step(kAnswer, VoteReply{{1}, true}) + kDisk + kDisk;
  const auto accepted = OnStream(kAnswer, AppendReply{.term = {1}, .success = true});
  const auto rejected = OnStream(kAnswer, AppendReply{.term = {1}, .conflict_index = {1}});
  return {
      follower + Step(kAppend, AppendOf(1, {}, {{1}, {1}}, 1)) + kDisk +
          Step(kAppend, AppendOf(2, {{1}, {1}}, {{2}}, 2)) + kDisk + kCrash +
          Step(kVote, VoteRequest{{3}, "c", {{2}, {2}}}) + kDisk,
      long_log + Step(kAppend, AppendOf(3, {{1}, {2}}, {{3}, {3}}, 3)) + kDisk + kSnapshot + kDisk +
          Step(kInstallSnapshotStep,
               InstallSnapshotRequest{
                   .term = {3}, .leader = "b", .last_included = {{3}, {9}}, .size = 4, .data = Bytes("snap")}) +
          kDisk + kDisk,
      empty_leader + elected + kPropose + kDisk + accepted + accepted + kRead + accepted + kSnapshot + kPropose +
          kDisk + rejected,
      on_disk + elected + kPropose + kPropose + kDisk + rejected + kDisk + accepted + accepted +
          Step(kAnswer, InstallSnapshotReply{{1}, 0, true}),
      follower + Step(kAppend, AppendOf(1, {}, {{1}}, 1)) + kDisk +
          Step(kTimeoutNow, TimeoutNowRequest{.term = {1}, .leader = "b"}) + kDisk +
          Step(kFetchEntries, FetchEntriesRequest{.from = "c", .first = {1}, .anchor = {{1}, {2}}}) +
          Step(kFetchSnapshot, FetchSnapshotRequest{.from = "c", .last_included = {{1}, {1}}}),
      empty_leader + elected + kPropose + kTransferLeadership + kDisk + accepted + accepted +
          Step(kAnswer, TimeoutNowReply{.term = {1}, .campaigns = true}) +
          Step(kVote, VoteRequest{.term = {2}, .candidate = "b", .last_log = {{1}, {2}}}) + kDisk,
      follower + Step(kReadIndex, ReadIndexRequest{"b", {1}}) + Step(kIdentify, IdentifyRequest{"c"}) + kTimeout +
          Step(kVote, VoteRequest{.term = {1}, .candidate = "b", .last_log = {}, .pre_vote = true}) +
          Step(kAppend, AppendOf(1, {}, {}, 0)),
  };
}

}  // namespace raftly::fuzz
