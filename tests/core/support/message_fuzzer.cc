#include "tests/core/support/message_fuzzer.h"

#include <algorithm>
#include <utility>

namespace raftly {

namespace {

// Returns an initial state of the node that depends only on the seed.
NodeSetup AnyStart(uint64_t seed) {
  std::mt19937_64 random(seed);
  static constexpr size_t kServers[] = {3, 3, 5, 2, 1};
  static constexpr const char* kLogs[] = {"", "1:1", "1:1 1:2 2:3", "1:1 2:2 2:3 4:4 4:5"};
  NodeSetup start{.servers = kServers[random() % 5], .log = kLogs[random() % 4], .seed = random()};
  start.limits = {
      .entries_per_append = 1 + random() % 4, .bytes_per_append = 64, .appends_in_flight = 1 + random() % 2};
  if (random() % 2 == 0) start.limits.bytes_in_memory = 0;
  start.protections = {};
  start.protections.pre_vote = random() % 4 != 0;
  return start;
}

// Derives an entry's command from its term and index, so that different messages usually agree about the entry.
std::string Command(Term term, Index index) { return std::to_string(term.value) + "." + std::to_string(index.value); }

}  // namespace

MessageFuzzer::MessageFuzzer(uint64_t seed, bool tracing)
    : random_(seed),
      tracing_(tracing),
      calm_(seed % 4 == 0),
      node_(AnyStart(seed)),
      checker_(node_, AnyStart(seed).servers) {}

std::string MessageFuzzer::Run(int steps) {
  for (int i = 0; i < steps && checker_.violation().empty(); ++i) {
    Step();
    // Drain the committed entries. The core outputs only one batch of them per Step(), so step it with a dummy event.
    while (core().HasCommittedEntries()) node_.Step(LogReadDone{.reader = "nobody", .entries = {}});
    if (tracing_) NoteEvents();
    checker_.Check();
  }
  return checker_.violation();
}

MessageFuzzer::Tally MessageFuzzer::tally() const {
  Tally tally = tally_;
  static_cast<CoreChecker::Tally&>(tally) = checker_.tally();
  return tally;
}

void MessageFuzzer::NoteEvents() {
  for (const CoreEvent& event : node_.events) Note("   " + Text(event));
}

// ---- Random steps ---------------------------------------------------------------------------------------------------

void MessageFuzzer::Step() {
  const uint64_t dice = Below(100);
  if (dice < (calm_ ? 3 : 45)) return SendRequest();
  if (dice < 70) return ReplyToCall();
  if (dice < 80) return RunDisk();
  if (dice < 90) return AdvanceTime();
  if (dice < 93) {
    node_.Propose();
  } else if (dice < 95) {
    TakeSnapshot();
  } else if (dice < 97) {
    Chance(700) ? node_.Read(/*ask_leader=*/Chance(500))
                : node_.TransferLeadership(Chance(500) ? AnySender() : NodeId());
  } else if (Chance(200)) {
    node_.Step(VotingRightChanged{Chance(700)});
  } else if (Chance(300)) {
    node_.Step(SpaceChanged{static_cast<DiskSpace>(Below(3))});
  } else if (Chance(10)) {
    node_.Step(StopBegun{std::chrono::seconds(1)});
  } else if (Chance(100)) {
    Crash();
  }
}

void MessageFuzzer::SendRequest() {
  Request request = Chance(200)   ? AnyVote()
                    : Chance(150) ? AnyChunk()
                    : Chance(20)  ? AnyReadIndex()
                    : Chance(20)  ? AnyTimeoutNow()
                                  : AnyAppend();
  if (tracing_) Note("<- " + Text(request));
  const CallId call{++last_request_};
  ++tally_.messages;
  checker_.OnRequest(call, request);
  node_.Step(RequestReceived{call, std::move(request)});
}

void MessageFuzzer::ReplyToCall() {
  std::deque<Call>& calls = checker_.open_calls();
  if (calls.empty()) return AdvanceTime();
  const Call call = calls[Below(calls.size())];
  if (Chance(900)) std::erase_if(calls, [&](const Call& other) { return other.id == call.id; });
  if (Chance(100)) {
    const bool chunk = std::holds_alternative<InstallSnapshotRequest>(call.request);
    if (chunk && Chance(300)) return void(node_.Step(ChunkUnavailable{call.id}));
    node_.Step(CallDone{call.id, std::nullopt, Chance(500)});
    return;
  }
  const Reply reply = AnyReply(call);
  ++tally_.messages;
  if (tracing_) Note("<- " + call.to + " " + Text(std::optional<Reply>(reply)) + " to " + Text(call.request));
  node_.Step(CallDone{call.id, reply});
}

void MessageFuzzer::AdvanceTime() {
  if (core().next_deadline() != kNever && Chance(600)) {
    node_.TimeOut();
  } else {
    node_.AdvanceClock(Duration(Below(60'000'000)));
  }
}

void MessageFuzzer::RunDisk() {
  if (node_.disk_is_busy()) Chance(250) ? node_.StoreWrite() : node_.FinishWrite();
  if (!node_.chunks.empty() && Chance(700)) StoreAChunk();
  if (node_.reads.empty() || Chance(300)) return;
  node_.FinishRead();
  ++tally_.read;
}

void MessageFuzzer::StoreAChunk() {
  const SnapshotChunk chunk = node_.chunks.front();
  if (Chance(100)) {
    node_.chunks.erase(node_.chunks.begin());
    node_.Step(ChunkStored{.call = chunk.call, .failed = true});
  } else if (Chance(600)) {
    node_.StoreChunk(chunk.request.size);
  } else {
    node_.StoreChunk(Below(chunk.request.size), /*complete=*/false);
  }
}

void MessageFuzzer::TakeSnapshot() {
  const Index to = std::min(core().applying_index(), core().stable());
  if (to <= std::max(core().snapshot().index, core().log().base().index)) return;
  node_.TakeSnapshot(to.value, Chance(600) ? to.value : Below(to.value + 1));
}

void MessageFuzzer::Crash() {
  if (tracing_) Note("crash");
  node_.Crash();
  checker_.OnCrash();
}

Request MessageFuzzer::AnyVote() {
  const Term term = AnyTerm();
  VoteRequest request{.term = term, .candidate = AnySender(), .last_log = AnyPosition(), .pre_vote = Chance(400)};
  request.leadership_transfer = Chance(200);
  if (Chance(700)) request.last_log = std::max(request.last_log, core().log().last());
  if (Chance(50)) return IdentifyRequest{.from = request.candidate};
  return request;
}

Request MessageFuzzer::AnyAppend() {
  AppendRequest request{.term = AnyTerm(), .leader = AnySender(), .prev = AnyPosition()};
  if (Chance(600) && !core().leader().empty()) request.leader = core().leader();
  const uint64_t count = Below(4);
  Index index = request.prev.index;
  Term at_least = request.prev.term;
  for (uint64_t i = 0; i < count; ++i) {
    index = Chance(5) ? AnyIndex() : index + 1;
    request.entries.push_back(AnyEntry(index, at_least));
    at_least = request.entries.back().term;
  }
  request.commit = AnyIndex();
  request.leader_last = std::max(request.prev.index + count, core().log().last().index);
  if (Chance(50)) request.leader_last = AnyIndex();
  return request;
}

Request MessageFuzzer::AnyChunk() {
  InstallSnapshotRequest request{.term = AnyTerm(), .leader = AnySender(), .last_included = AnyPosition(), .size = 100};
  if (Chance(800) && !core().leader().empty()) request.leader = core().leader();
  if (Chance(500)) request.last_included.index = request.last_included.index + Below(3);
  request.offset = Below(3) * 50;
  request.data = Bytes(std::string(Chance(950) ? 50 : 500, 's'));
  if (Chance(100)) request.data = {};
  if (Chance(20)) request.offset = Near(0);
  if (Chance(20)) request.size = Near(0);
  return request;
}

Request MessageFuzzer::AnyTimeoutNow() {
  TimeoutNowRequest request{.term = AnyTerm(), .leader = AnySender()};
  if (Chance(600) && !core().leader().empty()) request.leader = core().leader();
  return request;
}

Entry MessageFuzzer::AnyEntry(Index index, Term at_least) {
  const Log& log = core().log();
  Entry entry{.index = index, .term = std::max(at_least, core().term())};
  if (Chance(700) && log.Contains(index)) entry.term = log.TermAt(index);
  if (Chance(30)) entry.term = AnyTerm();
  entry.data = Bytes(Command(entry.term, index));
  if (Chance(950) && log.IsInMemory(index) && log.TermAt(index) == entry.term) entry = log.At(index);
  if (Chance(5)) entry.type = static_cast<EntryType>(static_cast<int32_t>(random_()));
  return entry;
}

Reply MessageFuzzer::AnyReply(const Call& call) {
  if (Chance(40)) return Chance(500) ? AnyVoteReply() : Chance(500) ? AnyAppendReply() : AnySnapshotReply();
  if (Chance(5)) return AnyReadIndexReply();
  if (std::holds_alternative<ReadIndexRequest>(call.request)) return AnyReadIndexReply();
  if (std::holds_alternative<VoteRequest>(call.request)) return AnyVoteReply();
  if (std::holds_alternative<IdentifyRequest>(call.request))
    return IdentifyReply{.membership = {Chance(100) ? AnyIndex() : Index{}}};
  if (std::holds_alternative<TimeoutNowRequest>(call.request)) {
    return TimeoutNowReply{.term = TermOfAReply(), .campaigns = Chance(700)};
  }
  return std::holds_alternative<InstallSnapshotRequest>(call.request) ? AnySnapshotReply() : AnyAppendReply();
}

Reply MessageFuzzer::AnyVoteReply() {
  return VoteReply{.term = TermOfAReply(), .granted = Chance(700), .membership = {Chance(10) ? AnyIndex() : Index{}}};
}

Reply MessageFuzzer::AnyAppendReply() {
  AppendReply reply{.term = TermOfAReply(), .success = Chance(700)};
  if (Chance(50)) reply.space = static_cast<DiskSpace>(Below(3));
  if (Chance(500)) reply.conflict_index = Chance(600) ? AnyIndex() : Index{1 + Below(3)};
  reply.writing = Chance(100);
  if (Chance(100)) reply.processing_time = Duration(Near(0));
  if (Chance(300)) reply.conflict_term = AnyTerm();
  return reply;
}

Reply MessageFuzzer::AnySnapshotReply() {
  return InstallSnapshotReply{
      .term = TermOfAReply(), .offset = Chance(950) ? Below(120) : Near(0), .installed = Chance(300)};
}

Reply MessageFuzzer::AnyReadIndexReply() {
  ReadIndexReply reply{.term = TermOfAReply(), .commit = {}};
  if (Chance(800)) reply.commit = AnyIndex();
  tally_.read_index_replies += reply.commit ? 1 : 0;
  return reply;
}

// ---- Random values close to those of the core -----------------------------------------------------------------------

uint64_t MessageFuzzer::Near(uint64_t value) {
  if (Chance(10)) {
    static constexpr uint64_t kExtremes[] = {0, 1, UINT64_MAX, UINT64_MAX - 1, uint64_t{1} << 63, kMaxTerm.value + 1};
    return kExtremes[Below(std::size(kExtremes))];
  }
  const uint64_t up = Below(4), down = Below(3);
  return value + up - std::min(down, value + up);
}

Term MessageFuzzer::AnyTerm() {
  if (Chance(600)) return core().term();
  // Return the highest valid term only rarely, because no further election is possible once the node adopts it.
  if (Chance(1) && Chance(200)) return kMaxTerm;
  return {Near(core().term().value)};
}

Index MessageFuzzer::AnyIndex() {
  switch (Below(4)) {
    case 0:
      return {Near(core().commit().value)};
    case 1:
      return {Near(core().stable().value)};
    case 2:
      return {Near(core().log().last().index.value)};
    default:
      return core().log().last().index;
  }
}

LogPosition MessageFuzzer::AnyPosition() {
  const Index index = AnyIndex();
  if (Chance(900) && core().log().HasTermAt(index)) return {core().log().TermAt(index), index};
  return {AnyTerm(), index};
}

NodeId MessageFuzzer::AnySender() {
  const std::vector<NodeId>& peers = checker_.peers();
  if (peers.empty() || Chance(20)) return Chance(500) ? NodeId("z") : Chance(500) ? NodeId("a") : NodeId();
  return peers[Below(peers.size())];
}

}  // namespace raftly
