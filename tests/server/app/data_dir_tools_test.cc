// Tests the server's flags -inspect and -recover, and the advice that it prints for a corrupt data directory.
#include "server/app/offline/data_dir_tools.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/storage/wal/wal.h"
#include "raft/storage/wal/wal_record.h"
#include "server/app/remedy.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string kDirectory = "d";
std::string Id(uint64_t number) { return UniqueId(0, number); }

TEST(RemedyCommand, KeepsEmptyValuesAndValuesNamedLikeFlags) {
  Options options;
  options.id = "join";
  options.data_dir = kDirectory;
  options.grpc.port = 7001;
  options.http_peers[options.id] = options.http;
  options.flags = {{"id", "join"}, {"peers", ""}, {"http-peers", "join=:8001"}, {"allowed-hosts", ""}};
  EXPECT_THAT(DescribeRemedy(absl::DataLossError("damaged"), options),
              HasSubstr("  raftly-server -id=join -allowed-hosts='' -initial-cluster-state=existing -join"));
}

TEST(RemedyCommand, OmitsClusterFlagsOfFileAndEnvironment) {
  const FlagSources sources{.variables = {{"RAFTLY_CONFIG", "a.conf"}, {"RAFTLY_HTTP_PEERS", "b=:4"}},
                            .read_file = [](const std::string&) { return "id = a\npeers = b=:3"; }};
  const auto options = ParseOptions({"-grpc-addr=:1", "-http-addr=:2"}, {}, sources);
  ASSERT_TRUE(options.ok()) << options.status();
  EXPECT_THAT(DescribeRemedy(absl::DataLossError("damaged"), *options),
              HasSubstr("  env -u RAFTLY_CONFIG -u RAFTLY_HTTP_PEERS raftly-server -id=a -grpc-addr=:1 -http-addr=:2 "
                        "-initial-cluster-state=existing -join"));
}

class DataDirToolsTest : public ::testing::Test {
 protected:
  void Log(HardState state, const Entries& entries) {
    state.owner = {"node1", Id(1)};
    auto opened = Wal::Open(files_, kDirectory, {.reserve_bytes = 512, .low_water_bytes = 512});
    ASSERT_TRUE(opened.ok()) << opened.status();
    ASSERT_TRUE(opened->log->Append(state, entries).ok());
    ASSERT_TRUE(opened->log->Sync().ok());
    ASSERT_TRUE(opened->log->Close().ok());
    Identify("node1", "");
  }
  void Identify(const NodeId& node, const std::string& cluster) {
    ASSERT_TRUE(WriteIdentity(files_, kDirectory, {cluster, node, Id(1)}).ok());
  }
  DirectoryReport Report() {
    auto report = InspectDataDirectory(files_, kDirectory);
    EXPECT_TRUE(report.ok()) << report.status();
    return report.ok() ? *report : DirectoryReport{};
  }
  Inspection Look() { return Inspect(Report(), kDirectory, absl::OkStatus()); }
  // Runs the server's -recover tool and stores its output in `printed_`. `agree` answers its confirmation prompt.
  absl::Status Repair(bool agree, const NodeId& self = {}) {
    printed_.clear();
    const auto print = [this](const std::string& text) { printed_ += text; };
    return Recover({files_, print, [agree](const std::string&) { return agree; }}, kDirectory, self);
  }

  FaultyFiles files_;
  std::string printed_;
};

Entry ClusterEntry(uint64_t index, const std::string& id) {
  return {.index = {index}, .term = {3}, .type = EntryType::kConfig, .data = Bytes(EncodeClusterId(id))};
}

TEST_F(DataDirToolsTest, InspectReportsIdentityVoteAndLogWithoutChangingFiles) {
  Log({.term = {4}, .voted_for = "node2"}, {ClusterEntry(1, Id(7)), {.index = {2}, .term = {4}}});
  Identify("node1", Id(7));
  const auto before = files_.Everything();
  const Inspection inspection = Look();
  EXPECT_TRUE(inspection.healthy) << inspection.text;
  EXPECT_THAT(inspection.text,
              AllOf(HasSubstr("node1"), HasSubstr(Id(7)), HasSubstr(Id(1)), HasSubstr("4, voted for node2"),
                    HasSubstr("first entry   index 1, term 3"), HasSubstr("last entry    index 2, term 4")));
  EXPECT_EQ(files_.Everything(), before);
}

TEST_F(DataDirToolsTest, InspectReportsTornTailAsHealthy) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}}});
  files_.Put("d/raft.wal", files_.Contents("d/raft.wal") + std::string("\0\0\0\x20half", 8));
  const Inspection inspection = Look();
  EXPECT_TRUE(inspection.healthy) << inspection.text;
  EXPECT_THAT(inspection.text, AllOf(HasSubstr("torn tail"), HasSubstr("never acknowledged")));
}

TEST_F(DataDirToolsTest, InspectReportsADamagedRecordOfTheEnd) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}}});
  files_.Put("d/raft.wal", files_.Contents("d/raft.wal") + std::string("\0\0\0\x20half", 8));
  files_.Put("d/raft.end", files_.Contents("d/raft.end").replace(0, 4, "junk"));
  const Inspection inspection = Look();
  EXPECT_FALSE(inspection.healthy);
  EXPECT_THAT(inspection.text, AllOf(HasSubstr("d/raft.end: one of its two records is corrupt"),
                                     HasSubstr("last entry    index 1"), HasSubstr("may have been acknowledged")));
}

TEST_F(DataDirToolsTest, RecoverLeavesCorruptLogUnchanged) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}, .data = Bytes(std::string(100, 'x'))}});
  std::string log = files_.Contents("d/raft.wal");
  const size_t at = log.find("xxxx");
  ASSERT_NE(at, std::string::npos);
  log[at] = 'y';
  files_.Put("d/raft.wal", log);
  const Inspection inspection = Look();
  EXPECT_FALSE(inspection.healthy);
  EXPECT_THAT(inspection.text, AllOf(HasSubstr("wrong"), HasSubstr("is corrupt")));
  EXPECT_TRUE(absl::IsDataLoss(Repair(true)));
  EXPECT_EQ(files_.Contents("d/raft.wal"), log);
}

TEST_F(DataDirToolsTest, InspectReportsWhetherPeersCanRepairCorruptLog) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}, .data = Bytes(std::string("first"))}});
  std::string log = files_.Contents("d/raft.wal");
  std::string marker;
  wal::AppendMarker(marker, {.offset = log.size(), .synced_to = log.size()});
  files_.Put("d/raft.wal", log + marker + log);  // a batch that repeats the log, so that each record is still intact
  EXPECT_THAT(Look().text, HasSubstr("not possible from peers"));
  files_.Put("d/raft.wal", log);
  Log({.term = {5}}, {{.index = {2}, .term = {5}, .data = Bytes(std::string("second"))}});
  log = files_.Contents("d/raft.wal");
  log[log.find("first")] = 'F';
  files_.Put("d/raft.wal", log);
  const Inspection inspection = Look();
  EXPECT_FALSE(inspection.healthy);
  EXPECT_THAT(inspection.text,
              AllOf(HasSubstr("gets it back from peers that hold it"), HasSubstr("entries needed: index 1 to 2")));
}

TEST_F(DataDirToolsTest, InspectOfEmptyDirectoryReturnsNotFound) {
  ASSERT_TRUE(files_.CreateDirectory(kDirectory).ok());
  EXPECT_TRUE(absl::IsNotFound(InspectDataDirectory(files_, kDirectory).status()));
}

TEST_F(DataDirToolsTest, RecoverChangesNothingWithoutConfirmation) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}}});
  Identify("node2", Id(7));
  const auto before = files_.Everything();
  EXPECT_TRUE(Repair(false).ok());
  EXPECT_THAT(printed_, AllOf(HasSubstr("names node1"), HasSubstr("Nothing was changed")));
  EXPECT_EQ(files_.Everything(), before);
}

TEST_F(DataDirToolsTest, InspectReportsNodeThatMayNotVoteAsHealthy) {
  Log({.term = {4}, .may_vote = false}, {{.index = {1}, .term = {4}}});
  Identify("node1", Id(7));
  EXPECT_TRUE(Look().healthy);
  EXPECT_THAT(Look().text, HasSubstr("may vote      no: "));
}

TEST_F(DataDirToolsTest, MissingLogIsReportedAndCannotBeRecovered) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}}});
  Identify("node1", Id(7));
  ASSERT_TRUE(files_.Remove("d/raft.wal").ok());
  ASSERT_TRUE(files_.Remove("d/raft.end").ok());
  EXPECT_THAT(Look().text, HasSubstr("there is an identity file but no log"));
  EXPECT_TRUE(absl::IsDataLoss(Repair(true)));
}

TEST_F(DataDirToolsTest, RecoverDoesNotGiveALogToAnotherNode) {
  Log({.term = {4}}, {ClusterEntry(1, Id(7))});
  EXPECT_TRUE(absl::IsFailedPrecondition(Repair(true, "node3")));
}

TEST_F(DataDirToolsTest, AWrongIdentityIsReportedAndRebuiltFromTheLog) {
  Log({.term = {4}}, {ClusterEntry(1, Id(7))});
  for (const std::string& wrong : {std::string(), std::string("{"), EncodeIdentity({Id(8), "node1", Id(1)}),
                                   EncodeIdentity({Id(7), "node2", Id(1)}), EncodeIdentity({Id(7), "node1", Id(2)})}) {
    ASSERT_TRUE(files_.Remove("d/identity").ok());
    if (!wrong.empty()) files_.Put("d/identity", wrong);
    EXPECT_FALSE(Look().healthy) << wrong;
    EXPECT_TRUE(Repair(true).ok());
    EXPECT_EQ(Report().identity, (Identity{"", "node1", Id(1)}));
    EXPECT_TRUE(Look().healthy);
  }
}

TEST_F(DataDirToolsTest, RecoverRejectsDirectoryInUse) {
  Log({.term = {4}, .may_vote = false}, {{.index = {1}, .term = {4}}});
  const auto lock = files_.Lock("d");
  ASSERT_TRUE(lock.ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(Repair(true)));
  EXPECT_THAT(printed_, Not(HasSubstr("Change")));
}

TEST_F(DataDirToolsTest, RecoverDoesNothingForHealthyDirectory) {
  Log({.term = {4}}, {{.index = {1}, .term = {4}}});
  Identify("node1", Id(7));
  EXPECT_TRUE(Repair(true, "node1").ok());
  EXPECT_EQ(printed_, "There is nothing to recover.\n");
}

}  // namespace
}  // namespace raftly::testing
