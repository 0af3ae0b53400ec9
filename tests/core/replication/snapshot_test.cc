// Tests how a leader sends snapshots, and how a follower installs them (Raft paper, §7 and Figure 13).
#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Phase = SnapshotTransferEvent::Phase;

Request ChunkOf(std::string_view last_included, uint64_t term, uint64_t offset = 0, const NodeId& leader = "b") {
  return InstallSnapshotRequest{.term = {term},
                                .leader = leader,
                                .last_included = PositionOf(last_included),
                                .offset = offset,
                                .size = 100,
                                .data = Bytes(std::string(100 - offset, 's'))};
}

std::optional<Reply> Stored(uint64_t term, uint64_t offset) { return InstallSnapshotReply{{term}, offset, false}; }
std::optional<Reply> Installed(uint64_t term) { return InstallSnapshotReply{{term}, 100, true}; }

// Returns node a as the leader of term 2. Its entries 1 to 8 are compacted, entry 9 has term 1, and entry 10 has term
// 2. Follower c has all entries. Follower b has not replied yet.
DrivenNode Compacted(const NodeSetup& start = {.log = "1:1 1:2 1:3 1:4 1:5 1:6 1:7 1:8 1:9"}) {
  auto a = Leader(start);
  a.FinishWrites();
  a.AnswerFrom("c", Accept(2));
  EXPECT_EQ(a.core().commit(), Index{10});
  a.TakeSnapshot(8, 8);
  return a;
}

std::vector<InstallSnapshotRequest> ChunksTo(DrivenNode& node, const NodeId& peer) {
  std::vector<InstallSnapshotRequest> chunks;
  for (const Call& call : CallsIn(node.outbox)) {
    const auto* chunk = std::get_if<InstallSnapshotRequest>(&call.request);
    if (call.chunk_bytes > 0 && call.to == peer) chunks.push_back(*chunk);
  }
  return chunks;
}

// Answers each pending InstallSnapshot call to `peer` with `reply`. Other calls get no reply.
void AnswerChunks(DrivenNode& node, const NodeId& peer, const std::optional<Reply>& reply) {
  for (const Call& call : node.TakeCallsTo(peer)) {
    if (std::holds_alternative<InstallSnapshotRequest>(call.request)) node.Answer(call, reply);
  }
}

// Makes `peer` report an empty log to the leader.
void FindEmpty(DrivenNode& node, const NodeId& peer) {
  node.AdvanceClock(50ms);
  node.Step(TimePassed{});
  for (const Call& call : node.TakeCallsTo(peer)) {
    if (std::holds_alternative<AppendRequest>(call.request)) {
      const bool from_nothing = AppendIn(call).prev.index == Index{};
      node.Answer(call, from_nothing ? Accept(2) : Reject({.term = 2, .retry_at = 1}));
    }
  }
}

// Makes the leader send a round of heartbeats. Only `peers` reply.
void Beat(DrivenNode& node, std::initializer_list<const char*> peers) {
  node.AdvanceClock(50ms);
  node.Step(TimePassed{});
  for (const char* peer : peers) node.AnswerFrom(peer, Accept(2));
}

template <class Event>
std::vector<Event> EventsOf(const DrivenNode& node) {
  std::vector<Event> events;
  for (const CoreEvent& event : node.events) {
    if (const auto* one = std::get_if<Event>(&event)) events.push_back(*one);
  }
  return events;
}

// ---- Snapshots of the node's own state ------------------------------------------------------------------------------

TEST(Compaction, RemovesOnlyTheRequestedPartOfTheLog) {
  auto a = Compacted();
  EXPECT_EQ(a.log(), "1:9 2:10");
  EXPECT_EQ(a.core().log().base(), PositionOf("1:8"));
  EXPECT_EQ(a.core().snapshot(), PositionOf("1:8"));
  a.TakeSnapshot(10, 9);
  EXPECT_EQ(a.log(), "2:10");
  EXPECT_EQ(a.core().snapshot(), PositionOf("2:10"));
}

TEST(Compaction, ARestartBeginsWithTheSnapshot) {
  auto a = Compacted();
  a.Crash();
  EXPECT_EQ(a.core().commit(), Index{8});
  EXPECT_EQ(a.core().applying_index(), Index{8});
  EXPECT_EQ(a.log(), "1:9 2:10");
  a.BecomeLeader();
  a.FinishWrites();
  a.AnswerFrom("b", Accept(3));
  EXPECT_EQ(Text(a.committed), "1:9 2:10 3:11");
}

TEST(Compaction, AFollowerThatLagsSlightlyStillGetsLogEntries) {
  auto a = Leader({.log = "1:1 1:2 1:3 1:4"});
  a.FinishWrites();
  a.AnswerFrom("c", Accept(2));
  a.TakeSnapshot(4, 2);
  FindEmpty(a, "c");
  for (const Call& call : a.TakeCallsTo("b")) {
    if (std::holds_alternative<AppendRequest>(call.request)) a.Answer(call, Reject({.term = 2, .retry_at = 3}));
  }
  EXPECT_TRUE(ChunksTo(a, "b").empty());
  const auto calls = a.TakeCallsTo("b");
  ASSERT_FALSE(calls.empty());
  EXPECT_EQ(Text(AppendIn(calls.back()).prev), "1:2");
}

// ---- Sending a snapshot ---------------------------------------------------------------------------------------------

TEST(InstallSnapshot, IsSentToAPeerThatNeedsCompactedEntries) {
  auto a = Compacted();
  FindEmpty(a, "b");
  const auto chunks = ChunksTo(a, "b");
  ASSERT_EQ(chunks.size(), 1u);
  EXPECT_EQ(chunks[0].last_included, PositionOf("1:8"));
  EXPECT_EQ(chunks[0].offset, 0u);
  EXPECT_TRUE(ChunksTo(a, "c").empty());
}

TEST(InstallSnapshot, ContinuesAtTheOffsetThatThePeerReports) {
  auto a = Compacted();
  FindEmpty(a, "b");
  AnswerChunks(a, "b", Stored(2, 40));
  ASSERT_EQ(ChunksTo(a, "b").size(), 1u);
  EXPECT_EQ(ChunksTo(a, "b")[0].offset, 40u);
  AnswerChunks(a, "b", Stored(2, 20));  // b now reports only 20 stored bytes, down from 40
  EXPECT_EQ(ChunksTo(a, "b").back().offset, 20u);
}

TEST(InstallSnapshot, HeartbeatsContinueWhileAChunkIsInFlight) {
  auto a = Compacted();
  FindEmpty(a, "b");
  for (int i = 0; i < 4; ++i) {
    Beat(a, {"c"});
  }
  size_t chunks = 0;
  size_t heartbeats = 0;
  for (const Call& call : a.TakeCallsTo("b")) {
    if (call.chunk_bytes > 0) ++chunks;
    if (ChannelOf(call.request) == Channel::kControl) ++heartbeats;
  }
  EXPECT_EQ(chunks, 1u);
  EXPECT_GE(heartbeats, 4u);
}

TEST(InstallSnapshot, ReplicationContinuesAfterTheLastIncludedEntry) {
  auto a = Compacted();
  FindEmpty(a, "b");
  AnswerChunks(a, "b", Installed(2));
  EXPECT_EQ(a.core().progress().at("b").match(), Index{8});
  const auto calls = a.TakeCallsTo("b");
  ASSERT_EQ(calls.size(), 1u);
  EXPECT_EQ(Text(AppendIn(calls[0]).prev), "1:8");
  EXPECT_EQ(Text(AppendIn(calls[0]).entries), "1:9 2:10");
  ASSERT_EQ(EventsOf<SnapshotTransferEvent>(a).size(), 2u);
  EXPECT_EQ(EventsOf<SnapshotTransferEvent>(a)[1].what, Phase::kDone);
}

TEST(InstallSnapshot, ALostChunkIsSentAgainAfterAPause) {
  auto a = Compacted();
  FindEmpty(a, "b");
  AnswerChunks(a, "b", Stored(2, 40));
  AnswerChunks(a, "b", std::nullopt);
  EXPECT_TRUE(ChunksTo(a, "b").empty()) << "the peer may be down";
  a.AdvanceClock(50ms);
  a.Step(TimePassed{});
  ASSERT_EQ(ChunksTo(a, "b").size(), 1u);
  EXPECT_EQ(ChunksTo(a, "b")[0].offset, 40u);
}

TEST(InstallSnapshot, AnUnansweredChunkIsFollowedByProbesAndNotByCopies) {
  auto a = Compacted();
  FindEmpty(a, "b");
  for (int i = 0; i < 30; ++i) Beat(a, {"c"});
  EXPECT_EQ(ChunksTo(a, "b").size(), 1u);
  std::vector<Call> calls = a.TakeCallsTo("b");
  std::erase_if(calls, [](const Call& call) { return ChannelOf(call.request) == Channel::kControl; });
  a.Answer(calls.at(1), Stored(2, 0));
  EXPECT_EQ(ChunksTo(a, "b").size(), 1u) << "the probe has shown that the chunk was lost";
}

TEST(InstallSnapshot, RespectsTheRateLimit) {
  auto a = Compacted(
      {.log = "1:1 1:2 1:3 1:4 1:5 1:6 1:7 1:8 1:9", .limits = {.bytes_per_chunk = 10, .snapshot_rate = 1000}});
  FindEmpty(a, "b");
  AnswerChunks(a, "b", Stored(2, 10));
  a.Wait(19ms);
  EXPECT_EQ(ChunksTo(a, "b").size(), 1u);
  a.Wait(1ms);
  EXPECT_EQ(ChunksTo(a, "b").size(), 2u);
}

TEST(InstallSnapshot, SlowsDownWhileClientsWrite) {
  for (const bool writes : {false, true}) {
    auto a = Compacted(
        {.log = "1:1 1:2 1:3 1:4 1:5 1:6 1:7 1:8 1:9", .limits = {.bytes_per_chunk = 10, .busy_snapshot_rate = 1000}});
    FindEmpty(a, "b");
    if (writes) a.Propose();
    a.FinishWrites();
    a.AnswerFrom("c", Accept(2));
    AnswerChunks(a, "b", Stored(2, 10));
    EXPECT_EQ(ChunksTo(a, "b").size(), writes ? 1u : 2u);
  }
}

// The leader takes a new snapshot while it is still sending an old one. It must keep the log entries after the old
// snapshot, up to a limit. Otherwise the peer would need a second snapshot right after the first.
TEST(InstallSnapshot, ANewerSnapshotDoesNotReplaceATransferThatMakesProgress) {
  auto a = Compacted();
  FindEmpty(a, "b");
  a.TakeSnapshot(10, 10);
  EXPECT_EQ(a.log(), "1:9 2:10") << "b will need these entries";
  AnswerChunks(a, "b", Stored(2, 40));
  ASSERT_EQ(ChunksTo(a, "b").back().last_included, PositionOf("1:8"));
  AnswerChunks(a, "b", Installed(2));
  EXPECT_EQ(Text(AppendIn(a.TakeCallsTo("b").back()).entries), "1:9 2:10");
}

TEST(InstallSnapshot, ATransferThatHoldsBackTooMuchOfTheLogIsAborted) {
  auto a = Compacted();
  FindEmpty(a, "b");
  a.Step(SnapshotTaken{PositionOf("2:10"), Index{10}, 100, /*retention_limit=*/Index{9}});
  EXPECT_EQ(a.log(), "");
}

TEST(InstallSnapshot, AStalledTransferIsAbortedAndItsLogIsCompacted) {
  Limits limits;
  limits.snapshot_transfer_timeout = 3s;
  auto a = Compacted({.log = "1:1 1:2 1:3 1:4 1:5 1:6 1:7 1:8 1:9", .limits = limits});
  FindEmpty(a, "b");
  a.TakeSnapshot(10, 10);
  for (int i = 0; i < 70; ++i) {
    Beat(a, {"c"});
  }
  EXPECT_EQ(a.log(), "");
  ASSERT_EQ(EventsOf<SnapshotTransferEvent>(a).size(), 2u);
  EXPECT_EQ(EventsOf<SnapshotTransferEvent>(a)[1].what, Phase::kAborted);
  a.TakeCallsTo("b");
  // Peer b was silent so far, and now starts to reply.
  for (int i = 0; i < 4; ++i) {
    Beat(a, {"c"});
    FindEmpty(a, "b");
  }
  ASSERT_GE(EventsOf<SnapshotTransferEvent>(a).size(), 3u);
  EXPECT_EQ(EventsOf<SnapshotTransferEvent>(a)[2].what, Phase::kBegun);
  EXPECT_EQ(EventsOf<SnapshotTransferEvent>(a)[2].last_included, PositionOf("2:10"));
}

TEST(InstallSnapshot, TheNumberOfSimultaneousTransfersIsLimited) {
  auto a = Leader({.servers = 7, .log = "1:1 1:2 1:3"});
  a.FinishWrites();
  for (const char* peer : {"b", "c", "d"}) a.AnswerFrom(peer, Accept(2));
  ASSERT_EQ(a.core().commit(), Index{4});
  a.TakeSnapshot(4, 4);
  for (const char* peer : {"e", "f", "g"}) {
    FindEmpty(a, peer);
    Beat(a, {"b", "c", "d"});
  }
  EXPECT_EQ(ChunksTo(a, "e").size() + ChunksTo(a, "f").size() + ChunksTo(a, "g").size(), 2u);
  AnswerChunks(a, "e", Installed(2));
  AnswerChunks(a, "f", Installed(2));
  AnswerChunks(a, "g", Installed(2));
  EXPECT_EQ(EventsOf<SnapshotTransferEvent>(a).size(), 6u) << "three transfers began and completed";
}

TEST(InstallSnapshot, ATransferIsAbortedIfTheSnapshotCannotBeRead) {
  auto a = Compacted();
  FindEmpty(a, "b");
  for (const Call& call : a.TakeCallsTo("b")) {
    if (std::holds_alternative<InstallSnapshotRequest>(call.request)) a.Step(ChunkUnavailable{call.id});
  }
  EXPECT_EQ(EventsOf<SnapshotTransferEvent>(a)[1].what, Phase::kAborted);
}

// ---- Receiving a snapshot -------------------------------------------------------------------------------------------

TEST(LoadSnapshot, EachReplyContainsTheOffsetOfTheNextChunk) {
  auto a = Follower({.log = "1:1"});
  a.Receive(ChunkOf("2:9", 3));
  a.FinishWrites();
  ASSERT_EQ(a.chunks.size(), 1u);
  EXPECT_EQ(a.core().leader(), "b");
  EXPECT_EQ(a.core().term(), Term{3});
  a.StoreChunk(100, /*complete=*/false);
  const auto answer = AnswerIn(a.outbox);
  ASSERT_TRUE(answer.has_value());
  EXPECT_EQ(Text(answer->reply), "stored up to 100, term 3");
}

// Returns a chunk of 10 bytes at `offset`, from a snapshot of 100 bytes.
Request SmallChunk(uint64_t offset) {
  auto chunk = std::get<InstallSnapshotRequest>(ChunkOf("2:9", 3, offset));
  chunk.data = Bytes(std::string(10, 's'));
  return chunk;
}

std::vector<std::string> AnswersOf(DrivenNode& node) {
  std::vector<std::string> answers;
  for (const Message& message : std::exchange(node.outbox, {})) {
    if (const auto* answer = std::get_if<Answer>(&message)) answers.push_back(Text(answer->reply));
  }
  return answers;
}

TEST(LoadSnapshot, TheLastChunkIsAcknowledgedOnceItIsStored) {
  auto a = Follower({.log = "1:1"});
  a.Receive(SmallChunk(0));
  a.FinishWrites();
  a.StoreChunk(90, /*complete=*/false);  // the first 90 bytes are on disk
  AnswersOf(a);
  a.Receive(SmallChunk(90));
  EXPECT_EQ(AnswersOf(a), std::vector<std::string>{});
  a.StoreChunk(100);
  a.FinishWrites();
  EXPECT_EQ(AnswersOf(a), std::vector<std::string>{"installed, term 3"});
}

TEST(LoadSnapshot, AChunkThatCannotBeStoredFailsItsCall) {
  auto a = Follower({.log = "1:1"});
  a.Receive(SmallChunk(0));
  a.Step(ChunkStored{.call = a.chunks.front().call, .failed = true});
  EXPECT_EQ(AnswerIn(a.outbox).value().reply, std::nullopt);
}

// Tests InstallSnapshot rule 7 in Figure 13 of the Raft paper: discard the entire log.
TEST(LoadSnapshot, ALogThatEndsBeforeTheSnapshotIsDiscarded) {
  auto a = Follower({.log = "1:1 1:2"});
  a.Receive(ChunkOf("2:9", 3));
  a.FinishWrites();
  a.StoreChunk(100);
  EXPECT_EQ(a.loads, std::vector<LogPosition>{PositionOf("2:9")});
  EXPECT_EQ(a.core().log().base(), PositionOf("2:9"));
  EXPECT_EQ(a.core().commit(), Index{9});
  EXPECT_EQ(AnswerIn(a.outbox), std::nullopt) << "the new start of the log is not durable yet";
  a.FinishWrites();
  EXPECT_EQ(Text(AnswerIn(a.outbox)->reply), "installed, term 3");
  EXPECT_EQ(Text(a.Ask(Append({.term = 3, .leader = "b", .prev = "2:9", .entries = "3:10", .commit = 10}))),
            "accepted, term 3");
  EXPECT_EQ(Text(a.committed), "3:10");
}

// If a follower's log conflicts with a received snapshot, the follower must discard the whole log. Otherwise the leader
// would have to send the snapshot again and again (hashicorp/raft #697).
TEST(LoadSnapshot, AConflictingLogIsDiscardedEntirely) {
  auto a = Follower({.log = "1:1 1:2 1:3 1:4 1:5 1:6", .term = 2});
  a.Receive(ChunkOf("2:4", 3));
  a.FinishWrites();
  a.StoreChunk(100);
  a.FinishWrites();
  EXPECT_EQ(a.log(), "");
  EXPECT_EQ(a.core().log().last(), PositionOf("2:4"));
  EXPECT_EQ(a.core().stable(), Index{4});
  a.Crash();
  EXPECT_EQ(a.core().log().last(), PositionOf("2:4"));
  EXPECT_EQ(a.core().commit(), Index{4});
}

// Tests InstallSnapshot rule 6 in Figure 13 of the Raft paper: if the log contains the snapshot's last entry, keep the
// entries after it.
TEST(LoadSnapshot, EntriesAfterTheSnapshotStayInAMatchingLog) {
  auto a = Follower({.log = "1:1 1:2 2:3 2:4 2:5"});
  a.Receive(ChunkOf("2:4", 2));
  a.FinishWrites();
  a.StoreChunk(100);
  EXPECT_TRUE(a.loads.empty()) << "the log already contains everything in the snapshot";
  EXPECT_EQ(a.log(), "1:1 1:2 2:3 2:4 2:5");
  EXPECT_EQ(Text(a.committed), "1:1 1:2 2:3 2:4");
  EXPECT_EQ(a.core().commit(), Index{4});
}

TEST(LoadSnapshot, ACrashBeforeTheLogIsDiscardedHasTheSameResult) {
  auto a = Follower({.log = "1:1 1:2 1:3 1:4 1:5", .term = 2});
  a.Receive(ChunkOf("2:4", 3));
  a.FinishWrites();
  a.StoreChunk(100);
  ASSERT_TRUE(a.disk_is_busy());
  a.Crash();
  EXPECT_EQ(a.core().log().last(), PositionOf("2:4"));
  EXPECT_EQ(a.core().commit(), Index{4});
}

// A follower is still writing log entries to disk when a snapshot arrives and replaces its whole log. When the write
// completes, these discarded entries must not count as durable.
TEST(LoadSnapshot, AWriteInFlightDoesNotMakeDiscardedEntriesStable) {
  auto a = Follower({.log = "1:1", .term = 2});
  a.Receive(Append({.term = 2, .leader = "c", .prev = "1:1", .entries = "2:2 2:3 2:4 2:5 2:6"}));
  ASSERT_TRUE(a.disk_is_busy());
  a.Receive(ChunkOf("3:4", 4));
  a.StoreChunk(100);
  a.FinishWrites();
  EXPECT_EQ(a.core().stable(), Index{4});
}

TEST(LoadSnapshot, AnOutdatedSnapshotChangesNothing) {
  auto a = Follower({.log = "1:1 1:2 1:3"});
  a.Ask(Append({.term = 1, .leader = "b", .prev = "1:3", .commit = 3}));
  a.outbox.clear();
  a.Receive(ChunkOf("1:2", 1));
  const auto answer = AnswerIn(a.outbox);
  EXPECT_TRUE(a.chunks.empty());
  EXPECT_EQ(answer ? Text(answer->reply) : "none", "installed, term 1");
  EXPECT_EQ(a.log(), "1:1 1:2 1:3");
}

TEST(LoadSnapshot, TheLastChunkChangesNothingIfTheLogHasCaughtUp) {
  auto a = Follower({.log = "1:1"});
  a.Receive(ChunkOf("1:3", 1));
  a.Ask(Append({.term = 1, .leader = "b", .prev = "1:1", .entries = "1:2 1:3 1:4", .commit = 4}));
  a.StoreChunk(100);
  a.FinishWrites();
  EXPECT_TRUE(a.loads.empty());
  EXPECT_EQ(a.log(), "1:1 1:2 1:3 1:4");
}

// A node becomes leader while it is receiving a snapshot. A valid snapshot covers only committed entries, and a leader
// has all of those (Raft paper, §5.4.3). This one goes beyond the log, so it is invalid and must not be loaded.
TEST(LoadSnapshot, ALeaderDoesNotLoadASnapshotWithEntriesThatItsLogLacks) {
  auto a = Follower({.log = "1:1 1:2"});
  a.Receive(ChunkOf("1:9", 1));
  a.FinishWrites();
  a.BecomeLeader();
  a.outbox.clear();
  a.StoreChunk(100);
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_TRUE(a.loads.empty());
  EXPECT_EQ(a.log(), "1:1 1:2 2:3");
  const auto answer = AnswerIn(a.outbox);
  EXPECT_EQ(answer ? Text(answer->reply) : "none", "stored up to 0, term 2");
}

TEST(LoadSnapshot, ADeposedLeaderLearnsTheNewTerm) {
  auto a = Follower({.log = "1:1", .term = 5});
  EXPECT_EQ(Text(a.Ask(ChunkOf("2:9", 3))), "stored up to 0, term 5");
  EXPECT_TRUE(a.chunks.empty());
}

TEST(LoadSnapshot, ChunksKeepAFollowerFromCampaigning) {
  auto a = Follower({.log = "1:1"});
  for (int i = 0; i < 20; ++i) {
    a.Receive(ChunkOf("1:9", 1));
    a.Wait(100ms);
  }
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(LoadSnapshot, ImpossibleChunksAreRejected) {
  struct Row {
    const char* what;
    Request chunk;
  };
  InstallSnapshotRequest beyond = std::get<InstallSnapshotRequest>(ChunkOf("1:9", 2));
  beyond.offset = 101;
  InstallSnapshotRequest more = std::get<InstallSnapshotRequest>(ChunkOf("1:9", 2, 50));
  more.data = Bytes(std::string(51, 's'));
  for (const Row& row : {Row{"from a non-member", ChunkOf("1:9", 2, 0, "non-member")},
                         Row{"empty snapshot", ChunkOf("", 2)}, Row{"last entry of a later term", ChunkOf("3:9", 2)},
                         Row{"conflicts with a committed entry", ChunkOf("1:2", 3)},
                         Row{"offset after the end", beyond}, Row{"data after the end", more}}) {
    auto a = Follower({.log = "1:1 2:2 2:3", .term = 2});
    a.Ask(Append({.term = 2, .leader = "b", .prev = "2:3", .commit = 3}));
    a.events.clear();
    EXPECT_EQ(a.Ask(row.chunk), std::nullopt) << row.what;
    EXPECT_EQ(EventsOf<MessageRejected>(a).size(), 1u) << row.what;
    EXPECT_TRUE(a.chunks.empty()) << row.what;
    EXPECT_EQ(a.log(), "1:1 2:2 2:3");
  }
}

TEST(LoadSnapshot, EntriesBeforeTheBaseOfTheLogAreSkipped) {
  auto a = Follower({.log = "1:1"});
  a.Receive(ChunkOf("1:4", 1));
  a.StoreChunk(100);
  a.FinishWrites();
  EXPECT_EQ(Text(a.Ask(Append({.term = 1, .leader = "b", .prev = "1:2", .entries = "1:3 1:4 1:5", .commit = 5}))),
            "accepted, term 1");
  EXPECT_EQ(a.log(), "1:5");
  EXPECT_EQ(Text(a.committed), "1:5");
}

}  // namespace
}  // namespace raftly
