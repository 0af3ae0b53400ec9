#include "tests/recovery/history.h"

#include <stdexcept>

namespace raftly::recovery {
namespace {

// Stands in for the parts of a node that its recovery does not need.
struct Unused : EventLoop, Transport, RawStateMachine, StateImporter {
  void Post(Task) override {}
  void PostAt(Time, Task) override {}
  Time Now() const override { return {}; }
  void OnPeerFailureSuspected(PeerFailureFn) override {}
  absl::Status Start(Handler) override { return {}; }
  void Call(const NodeId&, Request, Duration, ReplyFn) override {}
  void Stop() override {}
  std::string Apply(const Entry&) override { return {}; }
  Format format() const override { return {"test", 1}; }
  std::unique_ptr<StateExporter> Save() override { return nullptr; }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override { return std::make_unique<Unused>(); }
  absl::Status Write(std::string_view) override { return {}; }
  absl::Status Finish() override { return {}; }
};

void RepairFromPeer(LogRepair& repair, const History& history) {
  for (int requests = 0; !repair.complete(); ++requests) {
    LogPosition at = repair.anchor();
    if (!history.entries.contains(at) || requests > 50) throw std::runtime_error("asks for what never existed");
    Entries reply;
    for (; at.index >= repair.first(); at = history.entries.at(at).previous)
      reply.insert(reply.begin(), history.entries.at(at).entry);
    Require(repair.AddEntries(AnchorStatus::kHeld, at, reply));
  }
  Require(repair.Finish());
}

}  // namespace

absl::StatusOr<StartedNode> StartNode(Disk& disk, const History& history, const std::string& fresh_incarnation) {
  static Unused unused;
  const Environment environment{unused, unused, unused, unused, disk, unused, /*seed=*/1};
  // Creating an applier takes longer than a recovery, so all starts share one. It does not use the disk.
  static const auto applier = std::make_shared<Applier>(environment, unused, NoObserver());
  if (applier->applied()) applier->SetPosition({});
  const auto snapshots = std::make_shared<Snapshots>(environment, unused, applier, kDirectory, SnapshotPolicy{},
                                                     Protections{}, NoObserver());
  NodeIdentity identity(disk, kDirectory, "a", {.incarnation = fresh_incarnation, .run_id = 5});
  const MemberTable members({});
  Startup startup(history.config, environment, identity, members, snapshots, std::nullopt, NoObserver());

  StartedNode node;
  absl::StatusOr<DirectoryContents> read = startup.ReadDirectory();
  for (; read.ok() && read->damage; read = startup.ReadDirectory()) {
    const LogRepair& repair = *read->damage->log;
    node.offered = repair.fragments();
    node.offered->insert(node.offered->end(), repair.searched().begin(), repair.searched().end());
    RepairFromPeer(*read->damage->log, history);
  }
  if (!read.ok()) return read.status();
  Wal::OpenResult& opened = *read->opened;
  node.log = std::move(opened.log);
  node.found = {.hard_state = opened.hard_state, .base = opened.base, .entries = std::move(opened.entries)};
  if (read->snapshot && node.found.StartFromSnapshot(read->snapshot->last_included, 1))
    Require(node.log->ResetTo(node.found.base));
  return node;
}

void Store(Wal& log, const std::optional<HardState>& state, const Entries& entries) {
  Require(log.Reserve(Wal::MaxEncodedSize(state, entries)));
  Require(log.Append(state, entries));
  Require(log.Sync());
}

Script::Script(uint64_t sector_bytes) {
  history_.config = {.core = {.self = "a", .peers = {"b", "c"}},
                     .data_dir = kDirectory,
                     .wal = {.reserve_bytes = 512, .low_water_bytes = 4096, .sector_bytes = sector_bytes}};
  log_ = StartNode(disk_, history_, kIncarnation).value().log;
  now_.state.owner = {"a", kIncarnation};
  Acknowledge();
}

void Script::Acknowledge() {
  const WalSegment last = log_->Segments().back();
  history_.acknowledged = history_.moments.size();
  history_.moments.push_back({now_.state, now_.last, {last.sequence, last.bytes}});
  history_.segment = last.path;
  history_.damaged_before = false;
}

void Script::Run(const std::string& step) {
  switch (step.front()) {
    case '/':
      log_->RetireSegment(log_->Segments().back().sequence);
      return Require(log_->Reserve(0));
    case 'S':
      WriteSnapshot();
      return Require(log_->CompactTo(now_.last.index));
    case 'I':
      NextEntry(9);
      NextEntry(9);
      history_.moments.push_back(now_);
      WriteSnapshot();
      return Require(log_->ResetTo(now_.last));
    case 'C':
      return Require(log_->Close());
    case 'R': {
      const std::string path = kDirectory + "/raft.wal";
      disk_.Inflict(SimDisk::Damage::kFlippedBit, path, disk_.DurableContents(path).find("BBBBB") + 2);
      history_.damaged_before = true;
      [[fallthrough]];
    }
    case 'O':
      log_ = StartNode(disk_, history_).value().log;
      return;
    default:
      return WriteBatch(step);
  }
}

void Script::WriteBatch(const std::string& records) {
  static const std::map<char, size_t> kSizes = {{'e', 90}, {'E', 1500}, {'B', 33'000}, {'u', 98}};
  std::optional<HardState> state;
  Entries entries;
  for (const char record : records) {
    if (record == 't') {
      now_.last = history_.entries.at(now_.last).previous;
      continue;
    }
    if (record == 'v') now_.state.voted_for = (++now_.state.term).value % 2 == 1 ? "b" : "c";
    if (record == 'n') now_.state.may_vote = false;
    if (kSizes.contains(record)) {
      entries.push_back(NextEntry(kSizes.at(record)));
    } else {
      state = now_.state;
    }
    history_.moments.push_back(now_);
  }
  Store(*log_, state, entries);
}

// Each entry consists of its own letter, beginning with A.
Entry Script::NextEntry(size_t size) {
  const auto letter = static_cast<char>('A' + history_.entries.size());
  const Entry entry{now_.last.index + 1, now_.state.term, EntryType::kNormal, Bytes(std::string(size, letter))};
  history_.entries[entry.position()] = {entry, now_.last};
  now_.last = entry.position();
  return entry;
}

void Script::WriteSnapshot() {
  std::string bytes;
  SnapshotEncoder encoder;
  encoder.Header({.last_included = now_.last, .machine = "test", .machine_version = 1}, bytes);
  encoder.End(bytes);
  Require(disk_.ReplaceAtomically(SnapshotStore(disk_, kDirectory).PathOf(now_.last.index), bytes));
}

}  // namespace raftly::recovery
