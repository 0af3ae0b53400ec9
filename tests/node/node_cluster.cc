#include "tests/node/node_cluster.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <thread>

#include "absl/strings/str_split.h"
#include "tests/support/mutation.h"

namespace raftly::testing {
namespace {

std::filesystem::path NewTemporaryDirectory() {
  std::string path = (std::filesystem::temp_directory_path() / "raftly-node-XXXXXX").string();
  EXPECT_NE(mkdtemp(path.data()), nullptr);
  return path;
}

}  // namespace

std::string Recorder::Apply(const Entry& entry) {
  MutexLock lock(mutex_);
  EXPECT_EQ(entry.index, last_ + 1) << "entries must be applied in order, each once";
  last_ = entry.index;
  if (entry.type == EntryType::kNormal && !entry.data.empty()) commands_.emplace_back(entry.data.view());
  return std::to_string(entry.index.value);
}

std::unique_ptr<StateExporter> Recorder::Save() {
  MutexLock lock(mutex_);
  std::string lines;
  for (const std::string& command : commands_) lines += command + "\n";
  return NewStringStateExporter(lines);
}

std::unique_ptr<StateImporter> Recorder::Load(uint32_t, Index at) {
  return NewStringStateImporter([this, at](const std::string& lines) {
    MutexLock lock(mutex_);
    last_ = at;
    commands_ = absl::StrSplit(lines, '\n', absl::SkipEmpty());
    return absl::OkStatus();
  });
}

std::vector<std::string> Recorder::commands() const {
  MutexLock lock(mutex_);
  return commands_;
}

NodeCluster::NodeCluster(int servers, FileSystem* files, bool members_may_change)
    : ThreadCluster(static_cast<size_t>(servers), NewTemporaryDirectory(), TextbookConfig()),
      posix_(NewPosixFileSystem()),
      files_(files != nullptr ? *files : *posix_) {
  for (const NodeId& id : ids()) {
    config(id).core.protections = ProtectionsUnderTest();
    config(id).members_may_change = members_may_change;
    config(id).wal.reserve_bytes = config(id).wal.low_water_bytes = 64 << 10;
    EXPECT_TRUE(Start(id).ok());
  }
}

NodeCluster::~NodeCluster() {
  for (const NodeId& id : ids()) {
    if (running(id)) Stop(id);
  }
  std::filesystem::remove_all(root());
}

absl::Status NodeCluster::Start(const NodeId& id, FileSystem* files) {
  const absl::Status status = ThreadCluster::Start(id, files != nullptr ? *files : files_);
  if (status.ok() && config(id).core.joins) at(id).node.IntroduceMembers({ids().begin(), ids().end()});
  return status;
}

absl::Status NodeCluster::StartToJoin(const NodeId& id) {
  CoreConfig& core = Add(id, config(ids().front())).core;
  core.peers.clear();
  core.joins = true;
  return Start(id);
}

void NodeCluster::ChangeMembers(const std::function<absl::StatusOr<Members>(const Members& now)>& change) {
  EXPECT_TRUE(Eventually([&] {
    for (const auto& [id, server] : running()) {
      if (server->node.status().role != Role::kLeader) continue;
      std::promise<absl::StatusOr<Applied>> completed;
      server->node.ChangeMembers([&](const Members& now) { return change(now); },
                                 server->loop.Now() + std::chrono::seconds(1),
                                 [&](absl::StatusOr<Applied> applied) { completed.set_value(std::move(applied)); });
      if (completed.get_future().get().ok()) return true;
    }
    return false;
  }));
}

void NodeCluster::WaitForMembers(const std::set<NodeId>& voters) {
  EXPECT_TRUE(Eventually([&] {
    return std::all_of(running().begin(), running().end(), [&](const auto& server) {
      const auto members = server.second->node.status().members;
      return !voters.contains(server.first) ||
             (members->configuration.voters == voters && !members->configuration.joint());
    });
  }));
}

void NodeCluster::Isolate(const NodeId& id) {
  for (const auto& [other, server] : running()) {
    const std::optional<NodeId> far = other == id ? std::nullopt : std::optional<NodeId>(id);
    ASSERT_TRUE(server->rules.Install(Rule{"in", far, other, Drop{}}).ok());
    ASSERT_TRUE(server->rules.Install(Rule{"out", other, far, Drop{}}).ok());
  }
}

void NodeCluster::Heal() {
  for (const auto& [id, server] : running()) server->rules.Clear();
}

NodeId NodeCluster::WaitForLeader(const NodeId& other_than) {
  NodeId leader;
  const bool found = Eventually([&] {
    for (const NodeId& id : ids()) {
      if (!running(id)) continue;
      const NodeStatus status = at(id).node.status();
      if (status.role != Role::kLeader || id == other_than) continue;
      const auto follows = [&](const auto& other) {
        const NodeStatus seen = other.second->node.status();
        return seen.leader == id && seen.term == status.term;
      };
      if (static_cast<size_t>(std::count_if(running().begin(), running().end(), follows)) > ids().size() / 2)
        leader = id;
    }
    return !leader.empty();
  });
  EXPECT_TRUE(found) << "no leader";
  return leader;
}

void NodeCluster::ProposeUntilDone(const std::string& command) {
  EXPECT_TRUE(Eventually([&] {
    return std::any_of(running().begin(), running().end(), [&](const auto& server) {
      return server.second->node.status().role == Role::kLeader &&
             Propose(server.first, command, std::chrono::seconds(1)).ok();
    });
  })) << "no leader accepted "
      << command;
}

absl::Status NodeCluster::Read(const NodeId& id, Duration timeout) {
  std::promise<absl::Status> completed;
  Server& server = at(id);
  server.node.Read(server.loop.Now() + timeout, [&](absl::Status status) { completed.set_value(std::move(status)); });
  return completed.get_future().get();
}

std::vector<std::string> NodeCluster::WaitForAgreement(size_t at_least) {
  std::vector<std::string> agreed;
  EXPECT_TRUE(Eventually([&] {
    agreed = running().begin()->second->state.commands();
    return agreed.size() >= at_least && std::all_of(running().begin(), running().end(), [&](const auto& server) {
             return server.second->state.commands() == agreed;
           });
  })) << "the servers do not agree";
  return agreed;
}

}  // namespace raftly::testing
