// Sends arbitrary commands to a whole node with the key-value store: from a client, forwarded by a follower, and in a
// leader's entries of any type. A node stops at a committed entry that it cannot decode, so none may reach its log.
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "raft/state/errors.h"
#include "raftly/advanced/check.h"
#include "server/kv/store/kv_store.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"
#include "tests/node/scripted_node.h"
#include "tests/support/commands.h"
#include "tests/support/faulty_files.h"

namespace raftly::fuzz {
namespace {

class NodeFuzzer : public NodeObserver {
 public:
  NodeFuzzer() {
    transport_.peers = [this](const Request& request, ReplyFn reply) {
      if (const auto* vote = std::get_if<VoteRequest>(&request))
        return reply(Reply(VoteReply{.term = vote->pre_vote ? Term{} : vote->term, .granted = true}));
      if (std::holds_alternative<AppendRequest>(request))
        reply(Reply(AppendReply{.term = node_.status().term, .success = true}));
    };
    RAFTLY_CHECK(node_.Start().ok(), "the node does not start");
  }

  void OnEvent(const NodeEvent& event) override {
    RAFTLY_CHECK(!std::holds_alternative<FatalError>(event), "a request has stopped the node");
  }

  void Step(uint8_t what, const std::string& data) {
    const bool is_valid = DecodeCommand(data).op != Command::Op::kNoOp;
    if (what % 3 == 2) {
      const auto type = static_cast<EntryType>(what < 128 ? 0 : 2 + what % 128);
      const absl::Status status = Append({.type = type, .data = Bytes(data)});
      const bool is_known = type == EntryType::kNormal && (is_valid || data.empty());
      RAFTLY_CHECK(is_known ? status.ok() : IsPeerRejected(status), "a follower judges an entry wrongly");
    } else {
      while (node_.status().role != Role::kLeader) Wait();
      const absl::Status status = what % 3 == 0 ? Propose(data) : Forward(data);
      RAFTLY_CHECK(is_valid ? status.ok() : absl::IsUnimplemented(status), "a leader judges a command wrongly");
    }
    RAFTLY_CHECK(node_.status().last_applied == node_.status().last_index, "the node has not applied its log");
  }

 private:
  static constexpr Duration kDeadline = std::chrono::seconds(1);

  void Wait() { loop_.Advance(std::chrono::milliseconds(20)); }
  absl::Status Await() {
    Wait();
    RAFTLY_CHECK(result_.has_value(), "a request gets no answer");
    return *std::exchange(result_, std::nullopt);
  }

  absl::Status Propose(const std::string& data) {
    node_.Propose(Bytes(data), loop_.Now() + kDeadline, [this](const auto& applied) { result_ = applied.status(); });
    return Await();
  }
  absl::Status Forward(const std::string& data) {
    transport_.Deliver(ForwardRequest{.from = "b", .commands = {{.data = data}}, .timeout = kDeadline},
                       [this](const absl::StatusOr<Reply>& reply) {
                         const uint32_t code = std::get<ForwardReply>(reply.value()).results.at(0).code;
                         result_ = absl::Status(static_cast<absl::StatusCode>(code), "");
                       });
    return Await();
  }
  // The entry comes from a new leader, and is committed already.
  absl::Status Append(Entry entry) {
    LogPosition last;
    node_.Tail(1, [&](const Entries& tail) { last = tail.empty() ? LogPosition{} : tail.back().position(); });
    loop_.Advance({});
    entry.index = last.index + 1;
    entry.term = node_.status().term + 1;
    transport_.Deliver(AppendRequest{entry.term, "b", last, {entry}, entry.index, entry.index},
                       [this](const absl::StatusOr<Reply>& reply) { result_ = reply.status(); });
    return Await();
  }

  std::optional<absl::Status> result_;
  testing::FaultyFiles files_;
  KvStore store_;
  ManualLoop loop_;
  testing::ScriptedTransport transport_{loop_};
  RaftNode node_{{.core = {.self = "a", .peers = {"b"}},
                  .members_may_change = false,
                  .draws_cluster_id = false,
                  .data_dir = "data",
                  .wal = {.reserve_bytes = 4096, .low_water_bytes = 4096}},
                 Environment{loop_, loop_, loop_, loop_, files_, transport_, /*seed=*/1},
                 store_,
                 this};
};

}  // namespace

void FuzzNode(std::string_view input) {
  constexpr int kMaxRequests = 8;
  Input bytes(input);
  NodeFuzzer fuzzer;
  for (int request = 0; request < kMaxRequests && !bytes.empty(); ++request) {
    const uint8_t what = bytes.Byte();
    fuzzer.Step(what, std::string(bytes.Chunk()));
  }
}

std::vector<std::string> NodeSeeds() {
  const std::string put = EncodePut("a", "1"), unknown_field("\x63\0\0\0\0", 5);
  std::vector<std::string> seeds;
  for (const std::string& command :
       {put, put + unknown_field, std::string(), std::string(R"({"op":"put","key":"a"})"), EncodeClock(0, 1000),
        EncodeTransaction(R"({"if":[{"key":"a","version":0}],"then":[{"op":"add","key":"b","by":3}]})")}) {
    std::string& seed = seeds.emplace_back();
    for (const char what : {'\0', '\1', '\2', '\x80'}) AppendChunk(seed += what, command);
  }
  return seeds;
}

}  // namespace raftly::fuzz
