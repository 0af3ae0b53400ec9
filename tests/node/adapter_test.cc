#include "raftly/advanced/adapter.h"

#include <gtest/gtest.h>

#include "chaos/env/sim_disk.h"
#include "raft/adapter/envelope.h"
#include "raft/adapter/file_storage.h"
#include "raft/adapter/request_table.h"
#include "tests/support/disk_counter.h"

namespace raftly {
namespace {

std::unique_ptr<Adapter> OpenCounter(const std::shared_ptr<SimDisk>& disk) {
  EXPECT_TRUE(disk->CreateDirectory("state").ok());
  std::unique_ptr<Adapter> adapter = Adapt(std::make_shared<DiskCounter>(), "counter");
  EXPECT_TRUE(adapter->Open(NewFileStorage(disk, "state", "")).ok());
  return adapter;
}

Entries LogOf(const std::vector<std::string>& request_ids, uint32_t remembered = 2) {
  Entries log;
  for (const std::string& id : request_ids) {
    const std::string data =
        EncodeEnvelope({.command = "increment", .request_id = id, .remembered_requests = remembered});
    log.push_back({.index = {log.size() + 1}, .term = {1}, .data = Bytes(data)});
  }
  return log;
}

TEST(Adapter, ResponsesDependNeitherOnBatchesNorOnRestarts) {
  const Entries log = LogOf({"0-a", "0-a", "0-b", "0-a", "3-c", "0-a", "0-b", "0-d", "5-e", "0-b", "3-c", "99-f"});
  const std::vector<std::string> expected = {"E1", "E1", "E2", "E1", "E3", "F", "E2", "F", "E4", "F", "E3", "F"};
  for (size_t size = 1; size <= log.size(); ++size) {
    const auto disk = std::make_shared<SimDisk>(DiskSettings{}, 1);
    std::vector<std::string> responses(log.size());
    for (size_t at = 0; at < log.size(); at += size) {
      const size_t count = std::min(size, log.size() - at);
      ASSERT_TRUE(OpenCounter(disk)->ApplyBatch({&log[at], count}, {&responses[at], count}).ok());
    }
    EXPECT_EQ(responses, expected) << "batches of " << size;
  }
}

TEST(Adapter, UnderstandsEveryCommandButABrokenEnvelope) {
  const auto adapter = OpenCounter(std::make_shared<SimDisk>(DiskSettings{}, 1));
  const std::string entry = EncodeEnvelope({.command = "", .request_id = "0-a"});
  EXPECT_TRUE(adapter->Understands(entry));
  EXPECT_TRUE(adapter->Understands("\xff"));
  for (size_t size = 2; size < entry.size(); ++size) EXPECT_FALSE(adapter->Understands(entry.substr(0, size))) << size;
}

// Returns results of which exactly two fit into the table.
std::string LargeResult(int count) {
  return std::string(RequestTable::kResultBytes / 2, static_cast<char>('0' + count));
}

struct LargeOnDisk : DiskCounter {
  absl::StatusOr<Records> Open(std::shared_ptr<Storage>) override { return records; }
  absl::Status Apply(Batch& batch) override {
    batch.ChangedRecords();  // An early call must do no harm.
    for (Batch::Command& command : batch.commands()) command.result = LargeResult(static_cast<int>(++count));
    for (auto& [key, value] : batch.ChangedRecords()) records[key] = std::move(value);
    std::erase_if(records, [](const auto& record) { return record.second.empty(); });
    return absl::OkStatus();
  }
  Records records;
};

struct LargeInMemory : MemoryStateMachine {
  std::string Apply(std::string_view) override { return LargeResult(++count); }
  std::string Save() const override { return std::to_string(count); }
  void Load(std::string_view state) override { count = std::stoi(std::string(state)); }
  int count = 0;
};

class LargeResults : public ::testing::Test {
 protected:
  const Entries log_ = LogOf({"0-a", "0-b", "0-a", "0-c", "0-a", "0-b", "0-d", "0-a", "0-b", "0-c"}, /*remembered=*/3);
  const std::vector<std::string> expected_ = {"E1", "E2", "E1", "E3", "D", "E2", "E4", "F", "D", "E3"};
};

TEST_F(LargeResults, AreDroppedAtTheSameEntryWithAnyBatchesAndRestarts) {
  for (const size_t size : {size_t{1}, size_t{4}, log_.size()}) {
    const auto machine = std::make_shared<LargeOnDisk>();
    std::vector<std::string> responses(log_.size());
    for (size_t at = 0; at < log_.size(); at += size) {
      const size_t count = std::min(size, log_.size() - at);
      const std::unique_ptr<Adapter> adapter = Adapt(machine, "large");
      ASSERT_TRUE(adapter->Open(NewFileStorage(std::make_shared<SimDisk>(DiskSettings{}, 1), "state", "")).ok());
      ASSERT_TRUE(adapter->ApplyBatch({&log_[at], count}, {&responses[at], count}).ok());
      for (std::string& response : responses) std::string(response, 0, 2).swap(response);
    }
    EXPECT_EQ(responses, expected_) << "batches of " << size;
    EXPECT_TRUE(machine->records["request/0-b"] == "2") << "batches of " << size;
  }
}

TEST_F(LargeResults, AreDroppedAtTheSameEntryAfterASnapshotWhichLacksThem) {
  std::unique_ptr<Adapter> adapter = Adapt(std::make_shared<LargeInMemory>(), "large");
  std::vector<std::string> responses;
  for (const Entry& entry : log_) {
    responses.push_back(adapter->Apply(entry).substr(0, 2));
    if (entry.index != Index{4}) continue;
    std::string snapshot;
    for (const auto exporter = adapter->Save(); exporter->Read(1 << 20, snapshot);) continue;
    EXPECT_LT(snapshot.size(), RequestTable::kResultBytes + 1000);
    adapter = Adapt(std::make_shared<LargeInMemory>(), "large");
    const std::unique_ptr<StateImporter> importer = adapter->Load(1, entry.index);
    ASSERT_TRUE(importer->Write(snapshot).ok() && importer->Finish().ok());
  }
  EXPECT_EQ(responses, expected_);
  EXPECT_TRUE(absl::IsAlreadyExists(DecodeResponse("D").status()));
}

TEST(Adapter, ApplyThatStoresNoRecordsFails) {
  struct Forgetful : DiskCounter {
    absl::Status Apply(Batch&) override { return absl::OkStatus(); }
  };
  const Entries log = LogOf({"0-a"});
  std::string response;
  const absl::Status status = Adapt(std::make_shared<Forgetful>(), "counter")->ApplyBatch(log, {&response, 1});
  EXPECT_NE(status.message().find("must store Batch::ChangedRecords()"), std::string::npos) << status;
}

TEST(Envelope, AnyCommandSurvives) {
  for (const std::string& command : {std::string(), std::string("\xff\x52"), EncodeEnvelope({.command = "inner"})}) {
    ASSERT_TRUE(NeedsEnvelope({command}));
    const std::string entry = EncodeEnvelope({command});
    EXPECT_EQ(DecodeEnvelope(entry)->command, command);
  }
  EXPECT_FALSE(NeedsEnvelope({"plain"}));
  const std::string whole = EncodeEnvelope({.command = "", .request_id = "1-a"});
  for (size_t size = 0; size < whole.size(); ++size) EXPECT_FALSE(DecodeEnvelope(whole.substr(0, size))) << size;
}

}  // namespace
}  // namespace raftly
