// Runs the pattern of examples/several_files in the simulator, with a counter that writes a new file for each batch.
#include <gmock/gmock.h>

#include <iomanip>
#include <map>
#include <sstream>

#include "absl/strings/str_format.h"
#include "chaos/env/sim_disk.h"
#include "chaos/sim/state_files.h"
#include "examples/several_files/snapshot_of_files.h"
#include "raftly/sim/gtest.h"

namespace raftly {
namespace {

class CounterInFiles : public DiskStateMachine {
 public:
  explicit CounterInFiles(bool discards_load) : discards_load_(discards_load) {}

  absl::StatusOr<Records> Open(std::shared_ptr<Storage> storage) override {
    storage_ = std::move(storage);
    absl::Status status =
        discards_load_ ? several_files::DiscardUnfinishedLoad(*storage_) : storage_->Remove("loading");
    if (status.ok()) status = storage_->Remove("next");
    if (!status.ok()) return status;
    return ReadFiles();
  }
  absl::Status Apply(Batch& batch) override {
    for (Batch::Command& command : batch.commands()) command.result = std::to_string(++count);
    for (const auto& [key, value] : batch.ChangedRecords()) records_[key] = value;
    std::ostringstream text;
    text << count;
    for (const auto& [key, value] : records_) text << std::quoted(key) << std::quoted(value);
    text << '.';
    absl::Status status = storage_->Write("next", 0, text.str());
    if (status.ok()) status = storage_->Sync("next");
    return status.ok() ? storage_->Rename("next", absl::StrFormat("%06d", next_file_++)) : status;
  }
  // No exporter exists now, so old files may be deleted.
  absl::Status Sync() override {
    constexpr size_t kKeptFiles = 3;
    const std::vector<std::string> names = storage_->List().value();
    absl::Status status;
    for (size_t i = 0; status.ok() && i + kKeptFiles < names.size(); ++i) status = storage_->Remove(names[i]);
    return status;
  }
  absl::StatusOr<Exporter> Save() override { return several_files::ExportFiles(storage_); }
  absl::StatusOr<Records> Load(const std::string& file) override {
    const absl::Status status = several_files::LoadFiles(*storage_, file);
    if (!status.ok()) return status;
    return ReadFiles();
  }

  uint64_t count = 0;

 private:
  // The newest file has the state, but all must be complete.
  absl::StatusOr<Records> ReadFiles() {
    const std::vector<std::string> names = storage_->List().value();
    for (const std::string& name : names) {
      const std::string contents = storage_->Read(name, 0, 1 << 20).value();
      if (!contents.ends_with('.')) return absl::DataLossError(name + " is incomplete");
      std::istringstream text(contents);
      text >> count;
      for (std::string key, value; text >> std::quoted(key) >> std::quoted(value);) records_[key] = value;
      next_file_ = std::stoull(name) + 1;
    }
    return records_;
  }

  const bool discards_load_;
  std::shared_ptr<Storage> storage_;
  Records records_;
  size_t next_file_ = 0;
};

class FilesSimulation : public sim::Application<CounterInFiles> {
 public:
  explicit FilesSimulation(bool discards_load) : discards_load_(discards_load) {}
  std::unique_ptr<CounterInFiles> NewStateMachine() override {
    return std::make_unique<CounterInFiles>(discards_load_);
  }
  uint64_t Digest(const CounterInFiles& counter) override { return counter.count; }
  sim::Request NextRequest(Random&, const sim::Client&) override { return sim::Request::Write("increment"); }
  std::string Read(const CounterInFiles& counter, std::string_view) override { return std::to_string(counter.count); }
  size_t ExpectedSnapshotBytes() override { return 1000; }

 private:
  const bool discards_load_;
};

TEST(SeveralFiles, SurviveCrashes) {
  EXPECT_TRUE(sim::SeedsPass(sim::FactoryOf<FilesSimulation>(true), {.last_seed = 5, .pages = ""}));
}

TEST(SeveralFiles, LoadNeedsRoomOnlyForTheLargestFile) {
  const std::map<std::string, std::string> files = {
      {"a", std::string(3000, 'a')}, {"b c", std::string(3000, '\n')}, {"d", std::string(2000, 'd')}, {"empty", ""}};
  const auto sender = NewSimStorage(std::make_shared<SimDisk>(DiskSettings{}, /*seed=*/0));
  for (const auto& [name, contents] : files) ASSERT_EQ(sender->Write(name, 0, contents), absl::OkStatus());
  std::string snapshot;
  for (auto exporter = several_files::ExportFiles(sender).value(); exporter(700, snapshot).value();) continue;
  const auto disk = std::make_shared<SimDisk>(DiskSettings{}, /*seed=*/0);
  const auto receiver = NewSimStorage(disk);
  ASSERT_EQ(receiver->Write("snapshot", 0, snapshot), absl::OkStatus());
  disk->SetCapacity(snapshot.size() + 3000);

  ASSERT_EQ(several_files::LoadFiles(*receiver, "snapshot"), absl::OkStatus());

  EXPECT_EQ(receiver->List().value(), sender->List().value());
  for (const auto& [name, contents] : files) EXPECT_EQ(receiver->Read(name, 0, 1 << 20).value(), contents);
}

TEST(SeveralFiles, OpenMustDiscardAnInterruptedLoad) {
  std::ostringstream out;
  sim::RunSeeds(sim::FactoryOf<FilesSimulation>(false), {.last_seed = 100, .shrink = false, .pages = ""}, out);
  EXPECT_THAT(out.str(), testing::HasSubstr("stored state:"));
}

}  // namespace
}  // namespace raftly
