#include "tests/library/cluster.h"

#include <filesystem>
#include <iostream>
#include <stdexcept>

#include "raft/env/posix_files.h"
#include "raft/repair/directory_report.h"

namespace raftly::test {
namespace {

void Require(bool condition, const std::string& what) {
  if (!condition) throw std::runtime_error(what);
}

bool MayRetry(const absl::Status& status) {
  return absl::IsDeadlineExceeded(status) || absl::IsUnavailable(status) || absl::IsAborted(status) ||
         absl::IsFailedPrecondition(status);
}

}  // namespace

::testing::AssertionResult Fails(const absl::Status& status, Code code, const std::string& text) {
  if (status.code() == code && status.message().find(text) != std::string::npos) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "the status is " << status.ToString();
}

std::string Show(const absl::StatusOr<std::string>& result) {
  return result.ok() ? *result : result.status().ToString();
}

Files ReadTree(const std::string& directory) {
  Files files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    if (entry.is_regular_file()) files[entry.path().lexically_relative(directory)] = ReadFile(entry.path());
  }
  return files;
}

void WriteTree(const std::string& directory, const Files& files) {
  std::filesystem::remove_all(directory);
  for (const auto& [name, contents] : files) {
    const std::filesystem::path path = std::filesystem::path(directory) / name;
    std::filesystem::create_directories(path.parent_path());
    WriteFile(path, contents);
  }
}

std::string KindName(const ::testing::TestParamInfo<Kind>& info) {
  return info.param == Kind::kMemory ? "Memory" : info.param == Kind::kDisk ? "Disk" : "LazyDisk";
}

void Cluster::TearDown() {
  for (auto& [id, one] : members_) one.probe.Clear();
  StopAll();
  if (!HasFailure()) return;
  constexpr size_t kShownBytes = 3000;
  for (auto& [id, one] : members_)
    std::cerr << "---- " << id << "\n" << one.log.substr(one.log.size() - std::min(one.log.size(), kShownBytes));
}

// ---- Nodes ---------------------------------------------------------------------------------------------------------

Cluster::Member& Cluster::member(const NodeId& id) {
  const auto [found, is_new] = members_.try_emplace(id);
  if (is_new) found->second.address = Local(ports_.at(members_.size() - 1));
  return found->second;
}

NodeOptions& Cluster::options(const NodeId& id) {
  Member& one = member(id);
  if (one.options) return *one.options;
  one.options = defaults_;
  one.options->id = id;
  one.options->directory = Path(id);
  one.options->members[id] = one.address;
  one.options->log = [&one](LogLevel, const std::string& line) {
    const std::lock_guard lock(one.log_mutex);
    one.log += line + "\n";
  };
  return *one.options;
}

std::string Cluster::Log(const NodeId& id) {
  const std::lock_guard lock(member(id).log_mutex);
  return member(id).log;
}

void Cluster::SetMembers(const std::vector<NodeId>& ids) {
  for (const NodeId& id : ids) {
    for (const NodeId& other : ids) options(id).members[other] = address(other);
  }
}

void Cluster::StartCluster(const std::vector<NodeId>& ids) {
  SetMembers(ids);
  for (const NodeId& id : ids) Start(id);
  const auto files = NewPosixFileSystem();
  for (const NodeId& id : ids) {
    WaitUntilVoter(id);
    Require(Eventually([&] {
              const auto report = InspectDataDirectory(*files, Path(id));
              return report.ok() && report->identity && !report->identity->cluster_id.empty() &&
                     report->hard_state.may_vote;
            }),
            id + " does not learn the cluster's id");
  }
}

absl::Status Cluster::TryStart(const NodeId& id) {
  Member& one = member(id);
  one.node.reset();
  one.journal = NewJournal(kind_, one.probe);
  absl::StatusOr<std::unique_ptr<Node>> started = Node::Start(options(id), one.journal->machine());
  if (!started.ok()) return started.status();
  one.node = *std::move(started);
  return absl::OkStatus();
}

void Cluster::Start(const NodeId& id) {
  const absl::Status status = TryStart(id);
  Require(status.ok(), id + " does not start: " + status.ToString());
}

void Cluster::Join(const NodeId& id, const NodeId& through) {
  Stop(id);
  std::filesystem::remove_all(Path(id));
  options(id).join = true;
  options(id).members = {{id, address(id)}, {through, address(through)}};
  Start(id);
}

void Cluster::StopAll() {
  for (auto& [id, one] : members_) one.node.reset();
}

// ---- Requests ------------------------------------------------------------------------------------------------------

NodeId Cluster::Leader() {
  NodeId leader;
  Require(Eventually([&] {
            for (auto& [id, one] : members_) {
              if (one.node && one.node->status().role == Role::kLeader && one.node->status().ready) leader = id;
            }
            return !leader.empty();
          }),
          "there is no leader");
  return leader;
}

NodeId Cluster::Follower() {
  const NodeId leader = Leader();
  for (auto& [id, one] : members_) {
    if (one.node && id != leader) return id;
  }
  throw std::runtime_error("there is no follower");
}

void Cluster::OnLeader(const std::function<absl::Status(Node&)>& request) {
  absl::Status status;
  Eventually([&] { return (status = request(node(Leader()))).ok(); });
  Require(status.ok(), status.ToString());
}

std::string Cluster::Retry(const NodeId& id, const std::string& command, const std::string& request_id) {
  absl::StatusOr<std::string> result;
  Eventually([&] { return !MayRetry((result = node(id).Propose(command, {.request_id = request_id})).status()); });
  return Show(result);
}

void Cluster::Write(const std::string& command) {
  const NodeId id = Leader();
  const std::string result = Retry(id, command, NewId(id));
  written_ += command.substr(0, command.find(' ')) + ";";
  Require(result == std::to_string(std::ranges::count(written_, ';')), "a write returned " + result);
}

void Cluster::WriteUntilCompacted(const NodeId& id) {
  Write("first");
  const Index last = node(Leader()).status().commit_index;
  const auto files = NewPosixFileSystem();
  Require(Eventually([&] {
            Write("big " + std::string(128 << 10, 'x'));
            const auto report = InspectDataDirectory(*files, Path(id));
            return report.ok() && report->base.index > last;
          }),
          id + " does not compact its log");
}

std::string Cluster::Text(const NodeId& id) {
  absl::StatusOr<std::string> text;
  Eventually([&] {
    text = node(id).Read([&one = journal(id)] { return one.text; });
    return !MayRetry(text.status()) || !node(id).status().error.ok();
  });
  return Show(text);
}

void Cluster::WaitUntilVoter(const NodeId& id) {
  Require(Eventually([&] { return node(id).status().ready && node(id).status().members[id].is_voter; }),
          id + " does not become a voter");
}

absl::Status Cluster::WaitForError(const NodeId& id) {
  Eventually([&] { return !node(id).status().error.ok(); });
  return node(id).status().error;
}

}  // namespace raftly::test
