#include "raft/repair/repair.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "raftly/advanced/log.h"

namespace raftly {
namespace {

// How often a repair tells the NodeObserver that it is still waiting for a peer to supply the missing data.
constexpr Duration kReportInterval = std::chrono::minutes(1);
// The timeout for a request that fetches lost data from a peer. It must allow the largest reply to cross a slow link
// (100 KiB/s).
constexpr Duration kMaxReplyTime = std::chrono::minutes(5);

// How long the first request to each peer may take. A peer that is down must not hold up a repair that the next peer
// could complete at once. If none answers in this time, they are all asked again with the full timeout.
constexpr Duration kFirstRequestTimeout = std::chrono::seconds(1);

// How often a chunk of a snapshot is requested without a reply before the next peer is asked. That peer's snapshot is
// another file, so the download would begin again.
constexpr int kChunkAttempts = 8;

std::string At(LogPosition position) {
  return absl::StrCat("index ", position.index.value, " of term ", position.term.value);
}

// An older version under repair has no reply for entries that it lacks, and sends this error instead.
bool IsLackOfOlderVersion(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) && absl::StrContains(status.message(), RepairingError().message());
}

}  // namespace

absl::Status RefusalDuringRepair(const Request& request) {
  // The peer would conclude from the usual error that this node lacks the entries.
  if (std::holds_alternative<FetchEntriesRequest>(request))
    return absl::UnavailableError("it is repairing its own log, and cannot send these entries yet");
  return RepairingError();
}

void DirectoryDamage::CollectClusterInfo(const Entry& entry) {
  if (cluster_id.empty()) cluster_id = DecodeClusterId(entry).value_or("");
  if (entry.type != EntryType::kConfig || entry.index < members_index) return;
  std::optional<Members> decoded = DecodeMembers(entry.data.view());
  if (!decoded) return;
  members = std::move(decoded->nodes);
  configuration = std::move(decoded->configuration);
  admission_keys = std::move(decoded->admission_keys);
  members_index = entry.index;
}

void DirectoryDamage::CollectSearchedClusterInfo(const Entry& entry) {
  const std::optional<Members> listed =
      entry.type == EntryType::kConfig ? DecodeMembers(entry.data.view()) : std::nullopt;
  const bool has_key =
      listed && std::ranges::find_first_of(listed->admission_keys, admission_keys) != listed->admission_keys.end();
  // The first cluster id and the first list of members precede every command.
  if (!listed || has_key || admission_keys.empty()) CollectClusterInfo(entry);
}

RepairEvent DirectoryDamage::Describe() const {
  return {
      .what = RepairEvent::Phase::kBegun, .text = log->Describe(what), .new_incarnation = log->may_have_forgotten()};
}

void Repair::Begin(DirectoryDamage damage) {
  damage_ = std::move(damage);
  fetching_ = true;
  lacks_.clear();
  for (const auto& [member, known] : damage_.members) {
    std::vector<NodeId>& peers = config_.peers;
    if (member == config_.self) continue;
    if (std::find(peers.begin(), peers.end(), member) == peers.end()) peers.push_back(member);
  }
  // First ask the peers that our log lists as members. The other peers are known only from the startup settings. They
  // may have been removed from the cluster, and could send forged data.
  std::stable_partition(config_.peers.begin(), config_.peers.end(),
                        [this](const NodeId& node) { return damage_.members.contains(node); });
  observer_.OnEvent(damage_.Describe());
  BeginRound();
}

// The startup settings may name removed nodes, so they count only if no data lists the members.
bool Repair::IsMember(const NodeId& node) const {
  return damage_.members.contains(node) || (!damage_.members_index && std::ranges::count(config_.peers, node) > 0);
}

MessageHeader Repair::HeaderForPeer() const {
  MessageHeader header = identity_.HeaderFor(peer());
  if (!header.incarnation.empty()) return header;
  // The identity file is damaged too, so the log must tell the peers who this node is. They know a member by its
  // incarnation. A cluster id that is in no snapshot may never have been committed, so it is the last resort.
  header.incarnation = damage_.log->hard_state().owner.incarnation;
  if (header.incarnation.empty() || damage_.snapshot.last_included.index) header.cluster_id = damage_.cluster_id;
  return header;
}

// ---- Requests ------------------------------------------------------------------------------------------------------

void Repair::BeginRound() {
  peer_index_ = 0;
  searched_from_ = {};
  peer_answers_.clear();
  all_lack_data_ = true;
  AskPeer();
}

void Repair::AskPeer() {
  if (stopped_) return;
  if (peer_index_ < config_.peers.size()) return FetchEntries();
  if (!UseLastResort()) return WaitForNextRound();
  all_lack_data_since_ = kNever;
}

void Repair::FetchEntries() {
  chunk_attempts_ = kChunkAttempts;
  const LogPosition anchor = damage_.log->anchor();
  if (std::exchange(lacked_, anchor) != anchor) lacks_.clear();
  // As long as searched entries do not count, one of them is enough to show which peer has them.
  Send(FetchEntriesRequest{.from = config_.self,
                           .first = std::max(damage_.log->first(), searched_from_),
                           .anchor = anchor,
                           .header = HeaderForPeer(),
                           .searched_from = searched_from_ ? searched_from_ : anchor.index});
}

void Repair::FetchChunk(LogPosition snapshot, uint64_t offset, int attempt) {
  snapshot_ = snapshot;
  offset_ = offset;
  chunk_attempts_ = attempt;
  Send(FetchSnapshotRequest{.from = config_.self,
                            .at_least = MinSnapshotIndex(),
                            .last_included = snapshot,
                            .offset = offset,
                            .header = HeaderForPeer()});
}

// Sends a request to the peer from which we are fetching data. The request counts as failed after reply_timeout_. The
// RPC itself has a longer timeout, so that a late reply can still arrive and show how far to raise reply_timeout_.
void Repair::Send(Request request) {
  const CallId call = ++awaited_call_;
  const Time sent_at = environment_.loop.Now();
  const auto* entries = std::get_if<FetchEntriesRequest>(&request);
  awaited_entries_ = entries == nullptr ? std::nullopt : std::optional(EntryRange{entries->first, entries->anchor});
  const SentCall sent{call, sent_at, peer(), awaited_entries_};
  const auto done = [weak = weak_from_this(), sent](absl::StatusOr<Reply> reply) {
    const auto self = weak.lock();
    if (self == nullptr) return;
    self->environment_.loop.Post([weak, sent, reply = std::move(reply)] {
      if (const auto repair = weak.lock()) repair->OnCallDone(sent, reply);
    });
  };
  const bool is_first = asked_.insert(peer()).second;
  environment_.loop.PostAt(sent_at + (is_first ? std::min(reply_timeout_, kFirstRequestTimeout) : reply_timeout_),
                           [done] { done(absl::DeadlineExceededError("no response before the timeout")); });
  environment_.transport.Call(peer(), std::move(request), kMaxReplyTime, done);
}

// Handles a peer's reply, an RPC error or a timeout. Each request has both an RPC and a timer, and both call this
// function. Whichever comes first decides the result. A reply that comes after the timer lengthens the timeout of
// future requests. It counts only if it has the very entries that the repair is still waiting for.
void Repair::OnCallDone(const SentCall& call, const absl::StatusOr<Reply>& reply) {
  const auto* entries = reply.ok() ? std::get_if<FetchEntriesReply>(&*reply) : nullptr;
  // A refusal is small. If it is late, its sender was paused, which says nothing about the time that data needs.
  if (reply.ok() && (entries == nullptr || entries->anchor != AnchorStatus::kMissing))
    reply_timeout_ = std::max(reply_timeout_, 2 * (environment_.loop.Now() - call.sent_at));
  if (call.id != awaited_call_) {
    if (entries == nullptr || entries->anchor != AnchorStatus::kHeld || !call.entries ||
        call.entries != awaited_entries_)
      return;
    peer_index_ = static_cast<size_t>(std::ranges::find(config_.peers, call.peer) - config_.peers.begin());
  }
  ++awaited_call_;
  awaited_entries_.reset();
  On(reply);
}

void Repair::On(const absl::StatusOr<Reply>& reply) {
  if (stopped_) return;
  if (absl::IsDeadlineExceeded(reply.status()) && chunk_attempts_ < kChunkAttempts)
    return FetchChunk(snapshot_, offset_, chunk_attempts_ + 1);
  if (IsLackOfOlderVersion(reply.status())) return OnLack({.from = lacked_.index, .is_under_repair = true});
  if (!reply.ok()) return SkipPeer(PeerFailure::kTemporary, std::string(reply.status().message()));
  if (const auto* entries = std::get_if<FetchEntriesReply>(&*reply)) return On(*entries);
  if (const auto* chunk = std::get_if<FetchSnapshotReply>(&*reply)) return On(*chunk);
  SkipPeer(PeerFailure::kTemporary, "sent an invalid reply");
}

void Repair::On(const FetchEntriesReply& reply) {
  LogRepair& log = *damage_.log;
  if (config_.detects_old_copies && !log.may_have_forgotten() && log.last_before_repair() < reply.held) {
    return Finish(absl::AbortedError(absl::StrCat("the data directory of ", config_.self, " is an old copy: ", peer(),
                                                  " knows that it held the entry at index ", reply.held.index.value)));
  }
  lacks_.erase(peer());
  const Lack lack{.from = reply.lacks_from ? reply.lacks_from : lacked_.index, .is_under_repair = !reply.first_index};
  switch (reply.anchor) {
    case AnchorStatus::kHeld:
    case AnchorStatus::kReplaced: {
      if (lack.is_under_repair && !searched_from_) {
        if (reply.lacks_from) return OnLack({reply.lacks_from, Lack::Offer::kSearched, /*is_under_repair=*/true});
        return OnLack({Index{1}, Lack::Offer::kPossiblyIntact, /*is_under_repair=*/true});
      }
      const absl::Status added = log.AddEntries(reply.anchor, reply.previous, reply.entries);
      if (!added.ok()) return SkipPeer(PeerFailure::kDataMissing, std::string(added.message()));
      peer_answers_[peer()] = "sent data";
      if (log.complete() && log.replaced_from()) {
        observer_.OnEvent(
            RaftEvent{environment_.loop.Now(), LogTruncated{log.replaced_from(), log.replaced(), peer()}});
      }
      if (log.complete()) return Finish(absl::OkStatus());
      return searched_from_ && log.anchor() != lacked_ ? BeginRound() : FetchEntries();
    }
    case AnchorStatus::kCompacted:
      if (reply.snapshot.index >= MinSnapshotIndex()) return FetchChunk(reply.snapshot, 0);
      return SkipPeer(PeerFailure::kDataMissing,
                      absl::StrCat("its log starts at index ", reply.first_index.value,
                                   ", and it has no snapshot that includes index ", log.first().value));
    case AnchorStatus::kMissing:
      return OnLack(lack);
  }
}

void Repair::On(const FetchSnapshotReply& reply) {
  const bool in_progress = offset_ > 0;
  if (!reply.last_included.index) {
    return SkipPeer(PeerFailure::kTemporary,
                    in_progress ? "its snapshot no longer exists" : "it has no snapshot that is recent enough");
  }
  if (reply.data.empty() || reply.last_included.index > kMaxIndex) {
    return SkipPeer(PeerFailure::kTemporary, "sent an invalid snapshot");
  }
  if (reply.last_included.index < MinSnapshotIndex())
    return SkipPeer(PeerFailure::kTemporary, "its snapshot is not recent enough yet");
  StoreChunk(reply);
}

// Stores a snapshot chunk from a peer. The peer need not be the leader, because every node's snapshot contains only
// committed entries.
void Repair::StoreChunk(const FetchSnapshotReply& chunk) {
  InstallSnapshotRequest request{.term = chunk.term,
                                 .leader = peer(),
                                 .last_included = chunk.last_included,
                                 .offset = offset_,
                                 .size = chunk.size,
                                 .data = chunk.data};
  snapshots_->Store(std::move(request), identity_.cluster_id(), Snapshots::EagerLoad::kDisabled,
                    [weak = weak_from_this()](absl::StatusOr<ChunkStored> stored, const std::string&) {
                      const auto self = weak.lock();
                      if (self == nullptr || self->stopped_) return;
                      if (!stored.ok())
                        return self->SkipPeer(PeerFailure::kTemporary, std::string(stored.status().message()));
                      if (!stored->complete) return self->FetchChunk(stored->last_included, stored->offset);
                      self->peer_answers_[self->peer()] = "sent data";
                      self->Finish(absl::OkStatus());
                    });
}

// ---- Requests from peers -------------------------------------------------------------------------------------------

void Repair::Serve(const Request& request, ReplyFn reply) {
  const auto* entries = std::get_if<FetchEntriesRequest>(&request);
  const auto* chunk = std::get_if<FetchSnapshotRequest>(&request);
  if (!stopped_ && fetching_ && !identity_.cluster_id().empty() && identity_.MayComeFromEmptyNode(request))
    return reply(ReplyWith(request, {.has_cluster = true}));
  if (stopped_ || !fetching_ || (entries == nullptr && chunk == nullptr)) return reply(RefusalDuringRepair(request));
  const NodeId& from = SenderOf(request);
  const MessageHeader& header = HeaderOf(request);
  if (!IsMember(from))
    return reply(absl::PermissionDeniedError(absl::StrCat(config_.self, " does not know ", from, " as a member")));
  if (const absl::Status error = identity_.CheckHeader(from, header, damage_.members); !error.ok()) return reply(error);
  if (entries != nullptr) return reply(ServeEntries(*entries));
  ServeChunk(*chunk, std::move(reply));
}

// Answers a peer's request for entries while our own data is being repaired. An older version gets neither searched
// entries, which it would trust, nor kMissing: it would give up, although our repair may still recover the entries.
absl::StatusOr<Reply> Repair::ServeEntries(const FetchEntriesRequest& request) const {
  const LogPosition anchor = request.anchor, snapshot = damage_.snapshot.last_included;
  // An old copy must recognize itself before our data brings its log up to date. Afterwards nobody could tell.
  const auto member = damage_.members.find(request.from);
  const bool known = member != damage_.members.end() && member->second.incarnation == request.header.incarnation;
  const LogPosition held = known ? member->second.held : LogPosition{};
  const auto reply_from = [&](const LogFragment& fragment, Index from) {
    const Index first = std::clamp(from, fragment.first().index + 1, anchor.index);
    const size_t count = std::min<uint64_t>(anchor.index + 1 - first, kMaxFetchEntries);
    return FetchEntriesReply{
        .anchor = AnchorStatus::kHeld,
        .previous = fragment.PositionAt(first - 1),
        .entries = EntriesWithin(first, count, kMaxFetchBytes, [&](Index index) { return fragment.Find(index); }),
        .held = held};
  };
  const LogRepair& log = *damage_.log;
  if (const LogFragment* intact = FindLeadingTo(log.fragments(), anchor)) {
    FetchEntriesReply reply = reply_from(*intact, request.first);
    reply.first_index = intact->first().index + 1;
    return Reply(std::move(reply));
  }
  if (snapshot.index >= request.first && damage_.snapshot.has_state) {
    return Reply(FetchEntriesReply{
        .anchor = AnchorStatus::kCompacted, .first_index = snapshot.index + 1, .snapshot = snapshot, .held = held});
  }
  if (!request.searched_from) return RefusalDuringRepair(request);
  FetchEntriesReply reply{.held = held};
  if (const LogFragment* searched = FindLeadingTo(log.searched(), anchor))
    reply = reply_from(*searched, std::max(request.first, request.searched_from));
  reply.lacks_from = LacksFrom(log.fragments(), anchor.index);
  return Reply(std::move(reply));
}

void Repair::ServeChunk(const FetchSnapshotRequest& request, ReplyFn reply) {
  const LogPosition ours = damage_.snapshot.last_included;
  const bool fits = request.last_included.index ? request.last_included == ours : ours.index >= request.at_least;
  if (!ours.index || !fits || !damage_.snapshot.has_state) return reply(Reply(FetchSnapshotReply{}));
  ReplyWithChunk(*snapshots_, {ours.index, request.offset, config_.chunk_bytes, request.from, /*verify=*/false},
                 {.last_included = ours, .size = damage_.snapshot.size}, std::move(reply));
}

void ReplyWithChunk(Snapshots& snapshots, const Snapshots::Range& range, FetchSnapshotReply answer, ReplyFn reply) {
  snapshots.ReadChunk(range,
                      [answer = std::move(answer), reply = std::move(reply)](absl::StatusOr<Bytes> bytes) mutable {
                        if (!bytes.ok()) return reply(absl::UnavailableError(bytes.status().message()));
                        answer.data = *std::move(bytes);
                        reply(Reply(std::move(answer)));
                      });
}

// ---- Results -------------------------------------------------------------------------------------------------------

void Repair::SkipPeer(PeerFailure failure, const std::string& why) {
  peer_answers_[peer()] = why;
  if (failure == PeerFailure::kTemporary) all_lack_data_ = false;
  if (searched_from_) {
    // The peer has not sent what it offered. Its answer is outdated, so the next round must ask for a new one.
    lacks_.erase(peer());
    return WaitForNextRound();
  }
  ++peer_index_;
  AskPeer();
}

void Repair::OnLack(Lack lack) {
  lacks_[peer()] = lack;
  SkipPeer(lack.is_under_repair ? PeerFailure::kTemporary : PeerFailure::kDataMissing,
           absl::StrCat(lack.is_under_repair ? "it is damaged too, and has no intact copy of " : "it does not hold ",
                        At(lacked_)));
}

// Continues with searched entries, if no member can have an intact copy of the anchor. Returns whether it did.
bool Repair::UseLastResort() {
  const auto may_have_copy = [this](const NodeId& node) { return IsMember(node) && !lacks_.contains(node); };
  if (std::ranges::any_of(config_.peers, may_have_copy)) return false;
  Lack best;
  for (size_t i = 0; i < config_.peers.size(); ++i) {
    const auto lack = lacks_.find(config_.peers[i]);
    if (lack == lacks_.end()) continue;
    best.from = std::max(best.from, lack->second.from);
    best.is_under_repair |= lack->second.is_under_repair;
    if (lack->second.offer <= best.offer) continue;
    best.offer = lack->second.offer;
    peer_index_ = i;
  }
  LogRepair& log = *damage_.log;
  if ((!best.is_under_repair && log.DropSearchedEnd()) ||
      (best.offer != Lack::Offer::kPossiblyIntact && log.UseSearchedEntries(best.from))) {
    peer_index_ = config_.peers.size();
    log.complete() ? Finish(absl::OkStatus()) : BeginRound();
    return true;
  }
  if (best.offer == Lack::Offer::kNone) return false;
  searched_from_ = log.FirstWithoutIntactCopy(best.from);
  FetchEntries();
  return true;
}

void Repair::WaitForNextRound() {
  std::string answers;
  for (const auto& [peer, why] : peer_answers_) absl::StrAppend(&answers, answers.empty() ? "" : "; ", peer, ": ", why);
  const Time now = environment_.loop.Now();
  all_lack_data_since_ = all_lack_data_ ? std::min(all_lack_data_since_, now) : kNever;
  if (all_lack_data_ && now - all_lack_data_since_ >= config_.timeout) {
    return Finish(
        absl::DataLossError(absl::StrCat(std::string(damage_.what.message()), "; no peer has the missing data",
                                         answers.empty() ? "" : " (", answers, answers.empty() ? "" : ")")));
  }
  if (now >= next_report_at_) {
    observer_.OnEvent(RepairEvent{.what = RepairEvent::Phase::kWaits, .text = answers});
    next_report_at_ = now + kReportInterval;
  }
  environment_.loop.PostAt(now + config_.retry, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self != nullptr && !self->stopped_) self->RetryUnreadableBlock();
  });
}

// Runs between two rounds of requests. A read error can be temporary, and the block may hold the only copy of an entry.
// Tries only one block each time, because a disk can take seconds to fail a read.
void Repair::RetryUnreadableBlock() {
  const std::vector<wal::UnreadableBlock>& blocks = damage_.log->unreadable_blocks();
  if (blocks.empty()) return BeginRound();
  environment_.disk.Post(
      [weak = weak_from_this(), environment = environment_, block = blocks[retried_blocks_++ % blocks.size()]] {
        const bool readable = !environment.files.ReadPart(block.path, block.offset, block.size).value_or("").empty();
        environment.loop.Post([weak, readable] {
          const auto self = weak.lock();
          if (self == nullptr || self->stopped_) return;
          readable ? self->Finish(absl::OkStatus()) : self->BeginRound();
        });
      });
}

void Repair::Finish(absl::Status status) {
  if (status.ok() && damage_.log->complete()) {
    observer_.OnEvent(RepairEvent{.what = RepairEvent::Phase::kFetched,
                                  .peer = peer_index_ < config_.peers.size() ? peer() : config_.self,
                                  .entries = damage_.log->entries_fetched()});
  }
  fetching_ = false;
  done_(std::move(status), std::move(damage_));
}

}  // namespace raftly
