#include "transport/grpc/wire.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr int kMaxForwarded = 65536;  // maximum number of forwarded commands in a message

void EncodeEntry(const Entry& entry, pb::LogEntry* message) {
  message->set_index(entry.index.value);
  message->set_term(entry.term.value);
  message->set_type(static_cast<int32_t>(entry.type));
  if (!entry.data.empty()) message->set_data(entry.data.view().data(), entry.data.size());
}

// Small commands share one buffer, which saves two allocations for each. Large ones are not copied.
bool IsSmall(const pb::LogEntry& message) { return !message.data().empty() && message.data().size() < 1024; }

std::shared_ptr<const std::string> JoinSmallCommands(const google::protobuf::RepeatedPtrField<pb::LogEntry>& messages) {
  size_t bytes = 0;
  for (const pb::LogEntry& message : messages) bytes += IsSmall(message) ? message.data().size() : 0;
  if (bytes == 0) return nullptr;
  const auto joined = std::make_shared<std::string>();
  joined->reserve(bytes);
  for (const pb::LogEntry& message : messages) {
    if (IsSmall(message)) joined->append(message.data());
  }
  return joined;
}

absl::StatusOr<Entries> DecodeEntries(Index prev, google::protobuf::RepeatedPtrField<pb::LogEntry>& messages) {
  const auto count = static_cast<uint64_t>(messages.size());
  if (prev.value > std::numeric_limits<uint64_t>::max() - count) {
    return absl::InvalidArgumentError(
        absl::StrCat("prev_log_index: the entries' indexes would overflow after ", prev.value));
  }
  Entries entries;
  entries.reserve(count);
  const std::shared_ptr<const std::string> joined = JoinSmallCommands(messages);
  size_t offset = 0;
  Index expected = prev + 1;
  for (pb::LogEntry& message : messages) {
    if (message.index() != expected.value) {
      return absl::InvalidArgumentError(absl::StrCat("entries[", entries.size(), "].index: ", message.index(),
                                                     ", but index ", expected.value, " is expected"));
    }
    Entry& entry = entries.emplace_back(Entry{expected, {message.term()}, static_cast<EntryType>(message.type())});
    if (IsSmall(message)) {
      entry.data = Bytes(joined, std::string_view(*joined).substr(offset, message.data().size()));
      offset += entry.data.size();
    } else {
      entry.data = Bytes(std::move(*message.mutable_data()));
    }
    ++expected;
  }
  return entries;
}

pb::FetchEntriesResponse::AnchorStatus EncodeAnchorStatus(AnchorStatus anchor) {
  switch (anchor) {
    case AnchorStatus::kHeld:
      return pb::FetchEntriesResponse::ANCHOR_STATUS_HELD;
    case AnchorStatus::kReplaced:
      return pb::FetchEntriesResponse::ANCHOR_STATUS_REPLACED;
    case AnchorStatus::kCompacted:
      return pb::FetchEntriesResponse::ANCHOR_STATUS_COMPACTED;
    case AnchorStatus::kMissing:
      break;
  }
  return pb::FetchEntriesResponse::ANCHOR_STATUS_MISSING;
}

AnchorStatus DecodeAnchorStatus(pb::FetchEntriesResponse::AnchorStatus anchor) {
  switch (anchor) {
    case pb::FetchEntriesResponse::ANCHOR_STATUS_HELD:
      return AnchorStatus::kHeld;
    case pb::FetchEntriesResponse::ANCHOR_STATUS_REPLACED:
      return AnchorStatus::kReplaced;
    case pb::FetchEntriesResponse::ANCHOR_STATUS_COMPACTED:
      return AnchorStatus::kCompacted;
    default:
      return AnchorStatus::kMissing;
  }
}

void EncodeHeader(const MessageHeader& header, pb::Header& message) {
  if (!header.cluster_id.empty()) message.set_cluster_id(header.cluster_id);
  if (!header.to.empty()) message.set_to(header.to);
  if (!header.incarnation.empty()) message.set_from_incarnation(header.incarnation);
  if (!header.to_incarnation.empty()) message.set_to_incarnation(header.to_incarnation);
  message.set_from_run_id(header.run_id);
  message.set_to_held_index(header.to_held.index.value);
  message.set_to_held_term(header.to_held.term.value);
  for (const std::string& key : header.admission_keys) message.add_admission_keys(key);
  message.set_wants_peer_info(header.wants_peer_info);
  if (!header.application.empty()) message.set_application(header.application);
}

MessageHeader DecodeHeader(pb::Header& message) {
  return {.cluster_id = std::move(*message.mutable_cluster_id()),
          .to = std::move(*message.mutable_to()),
          .incarnation = std::move(*message.mutable_from_incarnation()),
          .to_incarnation = std::move(*message.mutable_to_incarnation()),
          .wants_peer_info = message.wants_peer_info(),
          .admission_keys = {message.admission_keys().begin(), message.admission_keys().end()},
          .run_id = message.from_run_id(),
          .to_held = {.term = {message.to_held_term()}, .index = {message.to_held_index()}},
          .application = std::move(*message.mutable_application())};
}

void EncodePeerInfo(const PeerInfo& info, pb::PeerInfo& message) {
  message.set_incarnation(info.incarnation);
  message.set_version(info.version);
  message.set_run_id(info.run_id);
}

std::optional<PeerInfo> DecodePeerInfo(const pb::PeerInfo& message) {
  if (message.incarnation().empty()) return std::nullopt;
  return PeerInfo{message.incarnation(), message.version(), message.run_id()};
}

void EncodeMembership(const MembershipStatus& membership, pb::MembershipStatus& message) {
  message.set_excluded_at(membership.excluded_at.value);
  for (const NodeId& voter : membership.voters) message.add_voters(voter);
  message.set_sender_is_clone(membership.sender_is_clone);
  message.set_has_cluster(membership.has_cluster);
  message.set_refusal(membership.refusal);
}

MembershipStatus DecodeMembership(const pb::MembershipStatus& message) {
  return {.excluded_at = {message.excluded_at()},
          .voters = {message.voters().begin(), message.voters().end()},
          .sender_is_clone = message.sender_is_clone(),
          .has_cluster = message.has_cluster(),
          .refusal = message.refusal()};
}

static_assert(pb::DISK_SPACE_RESERVE == static_cast<int>(DiskSpace::kReserve) &&
              pb::DISK_SPACE_NONE == static_cast<int>(DiskSpace::kNone));

DiskSpace DecodeDiskSpace(pb::DiskSpace space) {
  return pb::DiskSpace_IsValid(space) ? static_cast<DiskSpace>(space) : DiskSpace::kNone;
}

}  // namespace

pb::VoteRequest Encode(const VoteRequest& request) {
  pb::VoteRequest message;
  message.set_term(request.term.value);
  message.set_candidate_id(request.candidate);
  message.set_last_log_index(request.last_log.index.value);
  message.set_last_log_term(request.last_log.term.value);
  message.set_pre_vote(request.pre_vote);
  message.set_leadership_transfer(request.leadership_transfer);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<VoteRequest> Decode(pb::VoteRequest&& message) {
  return VoteRequest{.term = {message.term()},
                     .candidate = std::move(*message.mutable_candidate_id()),
                     .last_log = {.term = {message.last_log_term()}, .index = {message.last_log_index()}},
                     .pre_vote = message.pre_vote(),
                     .leadership_transfer = message.leadership_transfer(),
                     .header = DecodeHeader(*message.mutable_header())};
}

pb::VoteResponse Encode(const VoteReply& reply) {
  pb::VoteResponse message;
  message.set_term(reply.term.value);
  message.set_vote_granted(reply.granted);
  EncodeMembership(reply.membership, *message.mutable_membership());
  return message;
}

absl::StatusOr<VoteReply> Decode(pb::VoteResponse&& message) {
  return VoteReply{.term = {message.term()},
                   .granted = message.vote_granted(),
                   .membership = DecodeMembership(message.membership())};
}

pb::AppendEntriesRequest EncodeWithoutEntries(const AppendRequest& request) {
  pb::AppendEntriesRequest message;
  message.set_term(request.term.value);
  message.set_leader_id(request.leader);
  message.set_prev_log_index(request.prev.index.value);
  message.set_prev_log_term(request.prev.term.value);
  message.set_leader_commit(request.commit.value);
  message.set_leader_last_index(request.leader_last.value);
  message.set_applied_index(request.applied.value);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

pb::AppendEntriesRequest Encode(const AppendRequest& request) {
  pb::AppendEntriesRequest message = EncodeWithoutEntries(request);
  message.mutable_entries()->Reserve(static_cast<int>(request.entries.size()));
  for (const Entry& entry : request.entries) EncodeEntry(entry, message.add_entries());
  return message;
}

absl::StatusOr<AppendRequest> Decode(pb::AppendEntriesRequest&& message) {
  const Index prev{message.prev_log_index()};
  absl::StatusOr<Entries> entries = DecodeEntries(prev, *message.mutable_entries());
  if (!entries.ok()) return entries.status();
  return AppendRequest{.term = {message.term()},
                       .leader = std::move(*message.mutable_leader_id()),
                       .prev = {.term = {message.prev_log_term()}, .index = prev},
                       .entries = *std::move(entries),
                       .commit = {message.leader_commit()},
                       .leader_last = {message.leader_last_index()},
                       .header = DecodeHeader(*message.mutable_header()),
                       .applied = {message.applied_index()}};
}

pb::AppendEntriesResponse Encode(const AppendReply& reply) {
  pb::AppendEntriesResponse message;
  message.set_term(reply.term.value);
  message.set_success(reply.success);
  message.set_conflict_term(reply.conflict_term.value);
  message.set_conflict_index(reply.conflict_index.value);
  message.set_disk_space(static_cast<pb::DiskSpace>(reply.space));
  message.set_features(reply.features);
  message.set_may_not_vote(!reply.may_vote);
  message.set_memory_limit(reply.memory_limit);
  message.set_writing(reply.writing);
  message.set_needed_snapshot(reply.needed_snapshot.value);
  message.set_digest_index(reply.digest.index.value);
  message.set_digest(reply.digest.hash);
  message.set_applied_index(reply.applied.value);
  message.set_apply_stalled(reply.apply_stalled);
  message.set_processing_time_ns(reply.processing_time.count());
  if (reply.peer_info) EncodePeerInfo(*reply.peer_info, *message.mutable_peer_info());
  return message;
}

absl::StatusOr<AppendReply> Decode(pb::AppendEntriesResponse&& message) {
  return AppendReply{.term = {message.term()},
                     .success = message.success(),
                     .conflict_term = {message.conflict_term()},
                     .conflict_index = {message.conflict_index()},
                     .space = DecodeDiskSpace(message.disk_space()),
                     .features = message.features(),
                     .may_vote = !message.may_not_vote(),
                     .peer_info = DecodePeerInfo(message.peer_info()),
                     .writing = message.writing(),
                     .processing_time = Duration(message.processing_time_ns()),
                     .memory_limit = message.memory_limit(),
                     .needed_snapshot = {message.needed_snapshot()},
                     .digest = {{message.digest_index()}, message.digest()},
                     .applied = {message.applied_index()},
                     .apply_stalled = message.apply_stalled()};
}

pb::InstallSnapshotRequest Encode(const InstallSnapshotRequest& request) {
  pb::InstallSnapshotRequest message;
  message.set_term(request.term.value);
  message.set_leader_id(request.leader);
  message.set_last_included_index(request.last_included.index.value);
  message.set_last_included_term(request.last_included.term.value);
  message.set_total_size(request.size);
  message.set_stream(request.stream);
  message.set_offset(request.offset);
  message.set_data(request.data.view().data(), request.data.size());
  message.set_crc(Checksum(request.data.view()));
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<InstallSnapshotRequest> Decode(pb::InstallSnapshotRequest&& message) {
  if (Checksum(message.data()) != message.crc()) {
    return absl::InvalidArgumentError(absl::StrCat("crc: does not match the data at offset ", message.offset()));
  }
  return InstallSnapshotRequest{
      .term = {message.term()},
      .leader = std::move(*message.mutable_leader_id()),
      .last_included = {.term = {message.last_included_term()}, .index = {message.last_included_index()}},
      .offset = message.offset(),
      .size = message.total_size(),
      .data = Bytes(std::move(*message.mutable_data())),
      .header = DecodeHeader(*message.mutable_header()),
      .stream = message.stream()};
}

pb::InstallSnapshotResponse Encode(const InstallSnapshotReply& reply) {
  pb::InstallSnapshotResponse message;
  message.set_term(reply.term.value);
  message.set_offset(reply.offset);
  message.set_installed(reply.installed);
  message.set_processing_time_ns(reply.processing_time.count());
  return message;
}

absl::StatusOr<InstallSnapshotReply> Decode(pb::InstallSnapshotResponse&& message) {
  return InstallSnapshotReply{.term = {message.term()},
                              .offset = message.offset(),
                              .installed = message.installed(),
                              .processing_time = Duration(message.processing_time_ns())};
}

pb::TimeoutNowRequest Encode(const TimeoutNowRequest& request) {
  pb::TimeoutNowRequest message;
  message.set_term(request.term.value);
  message.set_leader_id(request.leader);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<TimeoutNowRequest> Decode(pb::TimeoutNowRequest&& message) {
  return TimeoutNowRequest{.term = {message.term()},
                           .leader = std::move(*message.mutable_leader_id()),
                           .header = DecodeHeader(*message.mutable_header())};
}

pb::TimeoutNowResponse Encode(const TimeoutNowReply& reply) {
  pb::TimeoutNowResponse message;
  message.set_term(reply.term.value);
  message.set_campaigns(reply.campaigns);
  return message;
}

absl::StatusOr<TimeoutNowReply> Decode(pb::TimeoutNowResponse&& message) {
  return TimeoutNowReply{.term = {message.term()}, .campaigns = message.campaigns()};
}

// ---- Repair of a corrupt log ---------------------------------------------------------------------------------------

pb::FetchEntriesRequest Encode(const FetchEntriesRequest& request) {
  pb::FetchEntriesRequest message;
  message.set_from(request.from);
  message.set_first_index(request.first.value);
  message.set_anchor_index(request.anchor.index.value);
  message.set_anchor_term(request.anchor.term.value);
  message.set_searched_from_index(request.searched_from.value);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<FetchEntriesRequest> Decode(pb::FetchEntriesRequest&& message) {
  FetchEntriesRequest request{.from = std::move(*message.mutable_from()),
                              .first = {message.first_index()},
                              .anchor = {.term = {message.anchor_term()}, .index = {message.anchor_index()}},
                              .header = DecodeHeader(*message.mutable_header()),
                              .searched_from = {message.searched_from_index()}};
  if (!request.first) return absl::InvalidArgumentError("first_index: must not be 0");
  if (request.anchor.index < request.first) {
    return absl::InvalidArgumentError(
        absl::StrCat("anchor_index: ", request.anchor.index.value, " is before first_index, ", request.first.value));
  }
  return request;
}

pb::FetchEntriesResponse Encode(const FetchEntriesReply& reply) {
  pb::FetchEntriesResponse message;
  message.set_term(reply.term.value);
  message.set_anchor(EncodeAnchorStatus(reply.anchor));
  message.set_prev_log_index(reply.previous.index.value);
  message.set_prev_log_term(reply.previous.term.value);
  message.set_first_log_index(reply.first_index.value);
  message.set_snapshot_index(reply.snapshot.index.value);
  message.set_snapshot_term(reply.snapshot.term.value);
  message.set_held_index(reply.held.index.value);
  message.set_held_term(reply.held.term.value);
  message.set_lacks_from_index(reply.lacks_from.value);
  for (const Entry& entry : reply.entries) EncodeEntry(entry, message.add_entries());
  return message;
}

absl::StatusOr<FetchEntriesReply> Decode(pb::FetchEntriesResponse&& message) {
  const Index previous{message.prev_log_index()};
  absl::StatusOr<Entries> entries = DecodeEntries(previous, *message.mutable_entries());
  if (!entries.ok()) return entries.status();
  return FetchEntriesReply{.term = {message.term()},
                           .anchor = DecodeAnchorStatus(message.anchor()),
                           .previous = {.term = {message.prev_log_term()}, .index = previous},
                           .entries = *std::move(entries),
                           .first_index = {message.first_log_index()},
                           .snapshot = {.term = {message.snapshot_term()}, .index = {message.snapshot_index()}},
                           .held = {.term = {message.held_term()}, .index = {message.held_index()}},
                           .lacks_from = {message.lacks_from_index()}};
}

pb::FetchSnapshotRequest Encode(const FetchSnapshotRequest& request) {
  pb::FetchSnapshotRequest message;
  message.set_from(request.from);
  message.set_last_included_index(request.last_included.index.value);
  message.set_last_included_term(request.last_included.term.value);
  message.set_offset(request.offset);
  message.set_at_least_index(request.at_least.value);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<FetchSnapshotRequest> Decode(pb::FetchSnapshotRequest&& message) {
  return FetchSnapshotRequest{
      .from = std::move(*message.mutable_from()),
      .at_least = {message.at_least_index()},
      .last_included = {.term = {message.last_included_term()}, .index = {message.last_included_index()}},
      .offset = message.offset(),
      .header = DecodeHeader(*message.mutable_header())};
}

pb::FetchSnapshotResponse Encode(const FetchSnapshotReply& reply) {
  pb::FetchSnapshotResponse message;
  message.set_term(reply.term.value);
  message.set_last_included_index(reply.last_included.index.value);
  message.set_last_included_term(reply.last_included.term.value);
  message.set_total_size(reply.size);
  message.set_data(reply.data.view().data(), reply.data.size());
  message.set_crc(Checksum(reply.data.view()));
  return message;
}

absl::StatusOr<FetchSnapshotReply> Decode(pb::FetchSnapshotResponse&& message) {
  if (Checksum(message.data()) != message.crc()) return absl::InvalidArgumentError("crc: does not match the data");
  return FetchSnapshotReply{
      .term = {message.term()},
      .last_included = {.term = {message.last_included_term()}, .index = {message.last_included_index()}},
      .size = message.total_size(),
      .data = Bytes(std::move(*message.mutable_data()))};
}

// ---- Requests of followers -----------------------------------------------------------------------------------------

pb::ReadIndexRequest Encode(const ReadIndexRequest& request) {
  pb::ReadIndexRequest message;
  message.set_from(request.from);
  message.set_term(request.term.value);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<ReadIndexRequest> Decode(pb::ReadIndexRequest&& message) {
  return ReadIndexRequest{.from = std::move(*message.mutable_from()),
                          .term = {message.term()},
                          .header = DecodeHeader(*message.mutable_header())};
}

pb::ReadIndexResponse Encode(const ReadIndexReply& reply) {
  pb::ReadIndexResponse message;
  message.set_term(reply.term.value);
  message.set_leads(reply.commit.has_value());
  if (reply.commit) message.set_commit_index(reply.commit->value);
  return message;
}

absl::StatusOr<ReadIndexReply> Decode(pb::ReadIndexResponse&& message) {
  ReadIndexReply reply{.term = {message.term()}, .commit = {}};
  if (message.leads()) reply.commit = Index{message.commit_index()};
  return reply;
}

pb::ForwardRequest Encode(const ForwardRequest& request) {
  pb::ForwardRequest message;
  message.set_from(request.from);
  const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(std::max(request.timeout, Duration::zero()));
  message.set_timeout_ms(static_cast<uint32_t>(std::min<int64_t>(timeout.count(), UINT32_MAX)));
  for (const ForwardRequest::Command& command : request.commands) {
    pb::ForwardedCommand& added = *message.add_commands();
    added.set_data(command.data);
    added.set_frees_space(command.frees_space);
    added.set_features(command.features);
  }
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<ForwardRequest> Decode(pb::ForwardRequest&& message) {
  if (message.commands_size() > kMaxForwarded) {
    return absl::InvalidArgumentError(absl::StrCat("commands: ", message.commands_size(), " exceed the limit"));
  }
  ForwardRequest request{.from = std::move(*message.mutable_from()),
                         .commands = {},
                         .timeout = std::chrono::milliseconds(message.timeout_ms()),
                         .header = DecodeHeader(*message.mutable_header())};
  request.commands.reserve(static_cast<size_t>(message.commands_size()));
  for (pb::ForwardedCommand& command : *message.mutable_commands()) {
    request.commands.push_back({std::move(*command.mutable_data()), command.frees_space(), command.features()});
  }
  return request;
}

pb::ForwardResponse Encode(const ForwardReply& reply) {
  pb::ForwardResponse message;
  message.set_term(reply.term.value);
  for (const ForwardReply::Result& result : reply.results) {
    pb::ForwardedResult& added = *message.add_results();
    added.set_code(result.code);
    added.set_log_index(result.at.index.value);
    added.set_log_term(result.at.term.value);
    added.set_text(result.text);
    added.set_disk_full(result.disk_full);
    added.set_memory_full(result.memory_full);
  }
  return message;
}

absl::StatusOr<ForwardReply> Decode(pb::ForwardResponse&& message) {
  ForwardReply reply{.term = {message.term()}, .results = {}};
  reply.results.reserve(static_cast<size_t>(message.results_size()));
  for (pb::ForwardedResult& result : *message.mutable_results()) {
    reply.results.push_back({.code = result.code(),
                             .at = {.term = {result.log_term()}, .index = {result.log_index()}},
                             .text = std::move(*result.mutable_text()),
                             .disk_full = result.disk_full(),
                             .memory_full = result.memory_full()});
  }
  return reply;
}

// ---- Identity and membership ---------------------------------------------------------------------------------------

pb::IdentifyRequest Encode(const IdentifyRequest& request) {
  pb::IdentifyRequest message;
  message.set_from(request.from);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<IdentifyRequest> Decode(pb::IdentifyRequest&& message) {
  return IdentifyRequest{.from = std::move(*message.mutable_from()), .header = DecodeHeader(*message.mutable_header())};
}

pb::IdentifyResponse Encode(const IdentifyReply& reply) {
  pb::IdentifyResponse message;
  EncodeMembership(reply.membership, *message.mutable_membership());
  if (reply.peer_info) EncodePeerInfo(*reply.peer_info, *message.mutable_peer_info());
  message.set_is_empty(reply.is_empty);
  return message;
}

absl::StatusOr<IdentifyReply> Decode(pb::IdentifyResponse&& message) {
  return IdentifyReply{.membership = DecodeMembership(message.membership()),
                       .peer_info = DecodePeerInfo(message.peer_info()),
                       .is_empty = message.is_empty()};
}

pb::JoinRequest Encode(const JoinRequest& request) {
  pb::JoinRequest message;
  message.set_from(request.from);
  message.set_address(request.address);
  EncodeHeader(request.header, *message.mutable_header());
  return message;
}

absl::StatusOr<JoinRequest> Decode(pb::JoinRequest&& message) {
  return JoinRequest{.from = std::move(*message.mutable_from()),
                     .address = std::move(*message.mutable_address()),
                     .header = DecodeHeader(*message.mutable_header())};
}

pb::JoinResponse Encode(const JoinReply& reply) {
  pb::JoinResponse message;
  message.set_leader_id(reply.leader);
  for (const auto& [id, address] : reply.members) {
    pb::MemberAddress& added = *message.add_members();
    added.set_id(id);
    added.set_address(address);
  }
  message.set_refusal(reply.refusal);
  return message;
}

absl::StatusOr<JoinReply> Decode(pb::JoinResponse&& message) {
  JoinReply reply{.leader = std::move(*message.mutable_leader_id()),
                  .members = {},
                  .refusal = std::move(*message.mutable_refusal())};
  for (const pb::MemberAddress& member : message.members()) reply.members.emplace(member.id(), member.address());
  return reply;
}

// ---- Streams -------------------------------------------------------------------------------------------------------

namespace {

template <class Variant, class Message>
absl::StatusOr<Variant> Decoded(Message& message) {
  auto decoded = Decode(std::move(message));
  if (!decoded.ok()) return decoded.status();
  return Variant(*std::move(decoded));
}

}  // namespace

absl::StatusOr<Request> DecodeRequest(pb::ReplicateRequest& message) {
  if (message.has_read_index()) return Decoded<Request>(*message.mutable_read_index());
  if (message.has_forward()) return Decoded<Request>(*message.mutable_forward());
  if (message.has_append()) return Decoded<Request>(*message.mutable_append());
  if (message.has_snapshot()) return Decoded<Request>(*message.mutable_snapshot());
  return absl::UnimplementedError("unknown request type");
}

absl::StatusOr<Reply> DecodeReply(pb::ReplicateResponse& message) {
  if (message.has_read_index()) return Decoded<Reply>(*message.mutable_read_index());
  if (message.has_forward()) return Decoded<Reply>(*message.mutable_forward());
  if (message.has_append()) return Decoded<Reply>(*message.mutable_append());
  if (message.has_snapshot()) return Decoded<Reply>(*message.mutable_snapshot());
  return absl::InternalError("unknown response type");
}

void EncodeRequest(const Request& request, pb::ReplicateRequest& message) {
  if (const auto* chunk = std::get_if<InstallSnapshotRequest>(&request)) {
    *message.mutable_snapshot() = Encode(*chunk);
  } else if (const auto* read = std::get_if<ReadIndexRequest>(&request)) {
    *message.mutable_read_index() = Encode(*read);
  } else {
    *message.mutable_forward() = Encode(std::get<ForwardRequest>(request));
  }
}

void EncodeReply(const Reply& reply, pb::ReplicateResponse& message) {
  if (const auto* append = std::get_if<AppendReply>(&reply)) {
    *message.mutable_append() = Encode(*append);
  } else if (const auto* read = std::get_if<ReadIndexReply>(&reply)) {
    *message.mutable_read_index() = Encode(*read);
  } else if (const auto* snapshot = std::get_if<InstallSnapshotReply>(&reply)) {
    *message.mutable_snapshot() = Encode(*snapshot);
  } else {
    const auto* forward = std::get_if<ForwardReply>(&reply);
    RAFTLY_CHECK(forward != nullptr, "the reply's type must be one that streams carry");
    *message.mutable_forward() = Encode(*forward);
  }
}

}  // namespace raftly
