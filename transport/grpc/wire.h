// Converts messages between the core's types and protobuf. proto/raftly.proto describes the fields.
//
// Decode returns InvalidArgument for malformed messages, which no correct peer sends. The error names the field. Decode
// accepts unknown entry types. It also accepts messages that contradict the node's state, because the Raft core checks
// that.
#pragma once

#include "absl/status/statusor.h"
#include "proto/raftly.pb.h"
#include "raftly/advanced/messages.h"

namespace raftly {

namespace pb = v1;  // the generated code

pb::VoteRequest Encode(const VoteRequest& request);
pb::VoteResponse Encode(const VoteReply& reply);
pb::AppendEntriesRequest Encode(const AppendRequest& request);
pb::AppendEntriesRequest EncodeWithoutEntries(const AppendRequest& request);
pb::AppendEntriesResponse Encode(const AppendReply& reply);
pb::InstallSnapshotRequest Encode(const InstallSnapshotRequest& request);
pb::InstallSnapshotResponse Encode(const InstallSnapshotReply& reply);
pb::TimeoutNowRequest Encode(const TimeoutNowRequest& request);
pb::TimeoutNowResponse Encode(const TimeoutNowReply& reply);
pb::FetchEntriesRequest Encode(const FetchEntriesRequest& request);
pb::FetchEntriesResponse Encode(const FetchEntriesReply& reply);
pb::FetchSnapshotRequest Encode(const FetchSnapshotRequest& request);
pb::FetchSnapshotResponse Encode(const FetchSnapshotReply& reply);
pb::ReadIndexRequest Encode(const ReadIndexRequest& request);
pb::ReadIndexResponse Encode(const ReadIndexReply& reply);
pb::ForwardRequest Encode(const ForwardRequest& request);
pb::ForwardResponse Encode(const ForwardReply& reply);
pb::IdentifyRequest Encode(const IdentifyRequest& request);
pb::IdentifyResponse Encode(const IdentifyReply& reply);
pb::JoinRequest Encode(const JoinRequest& request);
pb::JoinResponse Encode(const JoinReply& reply);

// To avoid copies, the Decode() functions move ids and entry data out of `message`.
absl::StatusOr<VoteRequest> Decode(pb::VoteRequest&& message);
absl::StatusOr<VoteReply> Decode(pb::VoteResponse&& message);
absl::StatusOr<AppendRequest> Decode(pb::AppendEntriesRequest&& message);
absl::StatusOr<AppendReply> Decode(pb::AppendEntriesResponse&& message);
absl::StatusOr<InstallSnapshotRequest> Decode(pb::InstallSnapshotRequest&& message);
absl::StatusOr<InstallSnapshotReply> Decode(pb::InstallSnapshotResponse&& message);
absl::StatusOr<TimeoutNowRequest> Decode(pb::TimeoutNowRequest&& message);
absl::StatusOr<TimeoutNowReply> Decode(pb::TimeoutNowResponse&& message);
absl::StatusOr<FetchEntriesRequest> Decode(pb::FetchEntriesRequest&& message);
absl::StatusOr<FetchEntriesReply> Decode(pb::FetchEntriesResponse&& message);
absl::StatusOr<FetchSnapshotRequest> Decode(pb::FetchSnapshotRequest&& message);
absl::StatusOr<FetchSnapshotReply> Decode(pb::FetchSnapshotResponse&& message);
absl::StatusOr<ReadIndexRequest> Decode(pb::ReadIndexRequest&& message);
absl::StatusOr<ReadIndexReply> Decode(pb::ReadIndexResponse&& message);
absl::StatusOr<ForwardRequest> Decode(pb::ForwardRequest&& message);
absl::StatusOr<ForwardReply> Decode(pb::ForwardResponse&& message);
absl::StatusOr<IdentifyRequest> Decode(pb::IdentifyRequest&& message);
absl::StatusOr<IdentifyReply> Decode(pb::IdentifyResponse&& message);
absl::StatusOr<JoinRequest> Decode(pb::JoinRequest&& message);
absl::StatusOr<JoinReply> Decode(pb::JoinResponse&& message);

absl::StatusOr<Request> DecodeRequest(pb::ReplicateRequest& message);
absl::StatusOr<Reply> DecodeReply(pb::ReplicateResponse& message);
// Encodes a snapshot chunk, a ReadIndex request or forwarded commands. For appends, see append_encoder.h.
void EncodeRequest(const Request& request, pb::ReplicateRequest& message);
void EncodeReply(const Reply& reply, pb::ReplicateResponse& message);

}  // namespace raftly
