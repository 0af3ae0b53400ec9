#include "raft/node/repair_responder.h"

#include <cstdint>
#include <variant>

#include "raft/repair/repair.h"
#include "raft/state/errors.h"

namespace raftly {

// `read` is null at first. If the entries are no longer in memory, this function reads them, and then runs again.
void RepairResponder::SendEntries(const FetchEntriesRequest& request, const Entries* read, ReplyFn reply) {
  RepairServer::EntriesOrRead next = server_.ServeEntries(request, core(), read);
  if (auto* answer = std::get_if<absl::StatusOr<Reply>>(&next)) return reply(std::move(*answer));
  auto on_read = [this, node = parts_.node.KeepAlive(), request, reply = std::move(reply)](LogReadDone found) mutable {
    parts_.environment.loop.Post(
        [this, node, request, reply = std::move(reply), entries = std::move(found.entries)]() mutable {
          if (node->halted()) return reply(StoppingError());
          SendEntries(request, &entries, std::move(reply));
        });
  };
  parts_.disk->Read(std::get<LogReadRequest>(std::move(next)), std::move(on_read));
}

void RepairResponder::ServeSnapshot(const FetchSnapshotRequest& request, ReplyFn reply) {
  using Kind = RepairServer::SnapshotChoice::Kind;
  const RepairServer::SnapshotChoice choice = server_.ChooseSnapshot(request, core(), parts_.applier.applied());
  if (choice.kind == Kind::kNone) return reply(Reply(FetchSnapshotReply{.term = core().term()}));
  if (choice.kind == Kind::kExisting) return SendSnapshotChunk(request, choice.snapshot, std::move(reply));
  parts_.snapshot_driver->TakeSnapshot([this, node = parts_.node.KeepAlive(), request,
                                        reply = std::move(reply)](const absl::StatusOr<SnapshotInfo>& taken) mutable {
    if (!taken.ok()) return reply(taken.status());
    parts_.environment.loop.Post([this, node, request, reply = std::move(reply)]() mutable {
      if (node->halted()) return reply(StoppingError());
      if (!core().snapshot_has_state()) return reply(Reply(FetchSnapshotReply{.term = core().term()}));
      SendSnapshotChunk(request, {core().snapshot(), core().snapshot_size()}, std::move(reply));
    });
  });
}

void RepairResponder::SendSnapshotChunk(const FetchSnapshotRequest& request, SnapshotInfo snapshot, ReplyFn reply) {
  const uint64_t chunk_bytes = parts_.config.snapshots.chunk_bytes;
  server_.OnChunkRequested(request.from, snapshot, request.offset + chunk_bytes, parts_.environment.loop.Now());
  ReplyWithChunk(parts_.snapshots, {snapshot.last_included.index, request.offset, chunk_bytes, request.from},
                 {.term = core().term(), .last_included = snapshot.last_included, .size = snapshot.bytes},
                 std::move(reply));
}

}  // namespace raftly
