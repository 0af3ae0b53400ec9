// Runs the pattern of examples/several_files in the simulator, with a counter that writes a new file for each batch.
#include <gmock/gmock.h>

#include <iomanip>
#include <map>
#include <sstream>

#include "absl/strings/str_format.h"
#include "chaos/env/crashing_storage.h"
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
  static constexpr size_t kKeptFiles = 3;

  // The newest file has the state, but all must be there and complete.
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
    if (names.size() < std::min(kKeptFiles, next_file_)) return absl::DataLossError("a file is missing");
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

// Counts the bytes that are written, minus those that are cut off. The simulated disk would count holes in files too.
class CountingStorage : public CrashingStorage {
 public:
  using CrashingStorage::CrashingStorage;
  absl::Status Write(const std::string& name, uint64_t offset, std::string_view data) override {
    peak = std::max(peak, used_ += data.size());
    return CrashingStorage::Write(name, offset, data);
  }
  absl::Status Truncate(const std::string& name, uint64_t size) override {
    used_ -= Size(name).value_or(0) - size;
    return CrashingStorage::Truncate(name, size);
  }
  uint64_t peak = 0;

 private:
  uint64_t used_ = 0;
};

TEST(SeveralFiles, LoadNeedsNoRoomForACopy) {
  std::map<std::string, std::string> files = {{"b c", std::string(3000, '\n')}, {"empty", ""}};
  for (int i = 0; files["a"].size() < 3 * several_files::kCopyBytes; ++i) absl::StrAppend(&files["a"], i, " ");
  const auto new_storage = [] { return NewSimStorage(std::make_shared<SimDisk>(DiskSettings{}, /*seed=*/0)); };
  const auto sender = new_storage();
  for (const auto& [name, contents] : files) ASSERT_EQ(sender->Write(name, 0, contents), absl::OkStatus());
  std::string snapshot;
  for (auto exporter = several_files::ExportFiles(sender).value(); exporter(70'000, snapshot).value();) continue;
  CrashPlan no_crashes{Random(0)};
  CountingStorage receiver(new_storage(), no_crashes);
  ASSERT_EQ(receiver.Write("snapshot", 0, snapshot), absl::OkStatus());

  ASSERT_EQ(several_files::LoadFiles(receiver, "snapshot"), absl::OkStatus());

  EXPECT_LE(receiver.peak, snapshot.size() + several_files::kCopyBytes);
  EXPECT_EQ(receiver.List().value(), sender->List().value());
  for (const auto& [name, contents] : files)
    EXPECT_TRUE(receiver.Read(name, 0, snapshot.size()).value() == contents) << name;
}

TEST(SeveralFiles, OpenMustDiscardAnInterruptedLoad) {
  std::ostringstream out;
  sim::RunSeeds(sim::FactoryOf<FilesSimulation>(false), {.last_seed = 100, .shrink = false, .pages = ""}, out);
  EXPECT_THAT(out.str(), testing::HasSubstr("stored state:"));
}

}  // namespace
}  // namespace raftly
