#include "raftly/advanced/adapter.h"

#include <gtest/gtest.h>

#include "chaos/env/sim_disk.h"
#include "raft/machine/envelope.h"
#include "raft/machine/file_storage.h"
#include "tests/support/disk_counter.h"

namespace raftly {
namespace {

std::unique_ptr<Adapter> OpenCounter(const std::shared_ptr<SimDisk>& disk) {
  EXPECT_TRUE(disk->CreateDirectory("state").ok());
  std::unique_ptr<Adapter> adapter = Adapt(std::make_shared<DiskCounter>(), "counter");
  EXPECT_TRUE(adapter->Open(NewFileStorage(disk, "state", "")).ok());
  return adapter;
}

// The cluster remembers two requests.
Entries LogOf(const std::vector<std::string>& request_ids) {
  Entries log;
  for (const std::string& id : request_ids) {
    const std::string data = EncodeEnvelope({.command = "increment", .request_id = id, .remembered_requests = 2});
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
