// Tests a node with entries and snapshots that it cannot decode. tests/fuzz/node.cc does so with arbitrary commands.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "raft/state/errors.h"
#include "raft/storage/snapshot_store.h"
#include "tests/node/scripted_node.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

class UnknownEntry : public ::testing::Test, public NodeObserver {
 protected:
  // An older version, which knows neither the command "new" nor the layout of any snapshot.
  struct OldVersion : Recorder {
    struct Importer : StateImporter {
      absl::Status Write(std::string_view) override { return absl::OkStatus(); }
      absl::Status Finish() override { return absl::UnimplementedError("unknown layout"); }
    };
    bool Understands(std::string_view command) const override { return command != "new"; }
    std::unique_ptr<StateImporter> Load(uint32_t, Index) override { return std::make_unique<Importer>(); }
  };

  template <class Machine>
  absl::Status Start() {
    node_.reset();
    loop_ = std::make_unique<ManualLoop>();
    transport_.emplace(*loop_);
    machine_ = std::make_unique<Machine>();
    node_.emplace(NodeConfig{.core = {.self = "a", .peers = {"b"}},
                             .draws_cluster_id = false,
                             .data_dir = "data",
                             .wal = {.reserve_bytes = 4096, .low_water_bytes = 4096}},
                  Environment{*loop_, *loop_, *loop_, *loop_, files_, *transport_, /*seed=*/1}, *machine_, this);
    return node_->Start();
  }
  // Ends the process, so that it releases the directory.
  void Stop() {
    node_->Stop([] {});
    loop_->Advance({});
  }
  absl::Status Deliver(Request request) {
    const auto status = std::make_shared<absl::Status>(absl::UnknownError("no reply"));
    transport_->Deliver(std::move(request), [status](const absl::StatusOr<Reply>& reply) { *status = reply.status(); });
    loop_->Advance({});
    return *status;
  }
  absl::Status Append(const std::vector<std::string>& commands, uint64_t commit) {
    AppendRequest append{.term = {1}, .leader = "b", .commit = {commit}, .leader_last = {commands.size()}};
    for (const std::string& command : commands)
      append.entries.push_back({{append.entries.size() + 1}, {1}, EntryType::kNormal, Bytes(command)});
    return Deliver(append);
  }
  void OnEvent(const NodeEvent& event) override {
    if (const auto* error = std::get_if<FatalError>(&event)) fatal_ = error->why;
    if (const auto* rejected = std::get_if<EntryRejected>(&event)) rejected_ = rejected->index;
  }

  FaultyFiles files_;
  absl::Status fatal_;
  Index rejected_;
  std::unique_ptr<Recorder> machine_;
  std::unique_ptr<ManualLoop> loop_;
  std::optional<ScriptedTransport> transport_;
  std::optional<RaftNode> node_;
};

TEST_F(UnknownEntry, FollowerRefusesItBeforeItStoresAnything) {
  ASSERT_TRUE(Start<OldVersion>().ok());
  EXPECT_TRUE(IsPeerRejected(Append({"", "new", "old"}, 3)));
  EXPECT_EQ(rejected_, Index{2});
  EXPECT_EQ(node_->status().last_index, Index{});
  EXPECT_TRUE(Append({"", "old"}, 2).ok());
  EXPECT_THAT(machine_->commands(), ::testing::ElementsAre("old"));
  EXPECT_TRUE(fatal_.ok());
}

TEST_F(UnknownEntry, InTheLogStopsTheNodeOnlyOnceItIsCommitted) {
  ASSERT_TRUE(Start<Recorder>().ok());
  ASSERT_TRUE(Append({"old", "new", "later"}, 0).ok());
  Stop();
  ASSERT_TRUE(Start<OldVersion>().ok());
  EXPECT_TRUE(Append({"old"}, 1).ok());
  EXPECT_TRUE(fatal_.ok()) << "another leader may still replace the entry";
  Deliver(AppendRequest{.term = {1}, .leader = "b", .prev = {{1}, {3}}, .commit = {3}, .leader_last = {3}})
      .IgnoreError();
  EXPECT_TRUE(IsUnknownEntry(fatal_));
  EXPECT_THAT(std::string(fatal_.message()), ::testing::HasSubstr("index 2"));
  EXPECT_THAT(machine_->commands(), ::testing::ElementsAre("old"));
}

TEST_F(UnknownEntry, SnapshotWithAnUnknownLayoutStopsTheNodeAndStaysInPlace) {
  SnapshotEncoder encoder;
  std::string bytes;
  encoder.Header({.last_included = {{1}, {9}}, .machine = "recorder", .machine_version = 1}, bytes);
  encoder.Block("state", bytes);
  encoder.End(bytes);
  ASSERT_TRUE(Start<OldVersion>().ok());
  Deliver(InstallSnapshotRequest{
              .term = {1}, .leader = "b", .last_included = {{1}, {9}}, .size = bytes.size(), .data = Bytes(bytes)})
      .IgnoreError();
  EXPECT_TRUE(absl::IsUnimplemented(fatal_)) << fatal_;
  Stop();
  EXPECT_TRUE(absl::IsUnimplemented(Start<OldVersion>()));
  EXPECT_EQ(files_.Contents(SnapshotStore(files_, "data").PathOf({9})), bytes);
}

}  // namespace
}  // namespace raftly::testing
