// Tests the migration of format 0 with crafted directories. tests/compatibility has data that an old server has
// written.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "raft/storage/snapshot_store.h"
#include "raft/storage/wal/wal.h"
#include "server/app/offline/format_0/migration.h"
#include "tests/support/commands.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

class Format0 : public ::testing::Test {
 protected:
  using Keys = std::map<std::string, std::string>;

  // The commands get the indexes after `base`.
  void WriteLog(const std::vector<std::string>& commands, uint64_t base = 0) {
    for (const char* path : {"d/raft.wal", "d/raft.end"}) ASSERT_TRUE(files_.Remove(path).ok());
    const auto opened = Wal::Open(files_, "d", {.reserve_bytes = 512, .low_water_bytes = 512});
    ASSERT_TRUE(opened.ok()) << opened.status();
    ASSERT_TRUE(opened->log->Append(HardState{.term = {1}}, {}).ok());
    ASSERT_TRUE(base == 0 || opened->log->ResetTo({Term{1}, Index{base}}).ok());
    Entries entries;
    for (const std::string& command : commands) entries.push_back({{++base}, {1}, EntryType::kNormal, Bytes(command)});
    ASSERT_TRUE(opened->log->Append(std::nullopt, entries).ok());
    ASSERT_TRUE(opened->log->Close().ok());
  }
  // Returns the path of the snapshot.
  std::string WriteSnapshot(uint64_t index, const std::string& state) {
    SnapshotEncoder encoder;
    std::string bytes;
    encoder.Header({.last_included = {{1}, {index}}, .machine = "kv", .machine_version = 1}, bytes);
    // Small blocks split the items.
    for (size_t at = 0; at < state.size(); at += 7) encoder.Block(state.substr(at, 7), bytes);
    encoder.End(bytes);
    std::string path = SnapshotStore(files_, "d").PathOf({index});
    files_.Put(path, bytes);
    return path;
  }
  static std::string OldKey(const std::string& key, const std::string& value, uint64_t version = 2) {
    std::string item = "\3", sized;
    PutString(item, key);
    PutBigEndian(item, version);
    PutBigEndian(item, uint64_t{0});
    PutString(sized, item + value);
    return sized;
  }
  static std::string NewKey(const std::string& key, const std::string& value) { return OldKey(key, Nuls(8) + value); }
  static std::string Nuls(size_t count) { return std::string(count, '\0'); }
  static std::string OldPut(const std::string& key, const std::string& value, const std::string& more = "") {
    return absl::StrCat(R"({"op":"put","key":")", key, R"(","value":")", value, "\"", more, "}");
  }
  static std::string OldAdd(const std::string& more) { return R"({"op":"add","key":"n","by":1)" + more + "}"; }
  static std::string OldTick(int from_ms, int by_ms) {
    return absl::StrCat(R"({"op":"clock","from":)", from_ms, R"(,"by":)", by_ms, R"(,"keys":100,"ttl":10000})");
  }

  absl::Status Check() {
    const auto before = files_.Everything();
    absl::Status status = format_0::CheckNotOld(files_, "d");
    EXPECT_EQ(files_.Everything(), before);
    return status;
  }
  // Returns "value@version" for each key, or the error under the empty key.
  Keys Migrate(const std::string& backup = "") {
    const auto before = files_.Everything();
    KvStore store;
    const auto last =
        backup.empty() ? format_0::LoadDirectory(files_, "d", store) : format_0::LoadBackup(files_, backup, store);
    EXPECT_EQ(files_.Everything(), before);
    if (!last.ok()) return {{"", std::string(last.status().message())}};
    Keys keys;
    store.ForEach([&](std::string_view key, const VersionedValue& found) {
      EXPECT_EQ(found.expires_ms, 0u);
      keys.emplace(key, absl::StrCat(std::string(found.value.view()), "@", found.version.value));
    });
    return keys;
  }

  FaultyFiles files_;
};

TEST_F(Format0, ReplayEvaluatesConditionsAndTransactions) {
  WriteLog({"", OldPut("a", "1"), OldPut("a", "lost", R"(,"if_version":0)"),
            OldPut("b", "2", R"(,"if_versions":[0,9])"), OldPut("b", "lost", R"(,"unless_versions":[4])"),
            R"({"op":"txn","if":[{"key":"a","version":3}],"then":[{"op":"delete","key":"a"}],)"
            R"("else":[{"op":"append","key":"a","value":"!"}]})",
            R"({"op":"txn","if":[],"then":[{"op":"delete","key":"b"},{"op":"add","key":"a","by":1}],"else":[]})"});
  EXPECT_TRUE(format_0::IsOld(Check()));
  EXPECT_EQ(Migrate(), (Keys{{"a", "1!@6"}, {"b", "2@4"}}));
}

TEST_F(Format0, OldTicksExpireLeasesAndNewTicksAreIgnored) {
  WriteLog({R"({"op":"grant","ttl":1000})", R"({"op":"grant","ttl":1000,"owner":7})", OldPut("a", "", R"(,"lease":1)"),
            OldPut("b", "", R"(,"lease":2,"owner":7)"), OldTick(0, 500), R"({"op":"keep-alive","lease":2})",
            OldTick(500, 1000), OldPut("c", "", R"(,"lease":1)"), EncodeClock(1500, 30'000)});
  EXPECT_TRUE(format_0::IsOld(Check()));
  EXPECT_EQ(Migrate(), (Keys{{"b", "@4"}}));
}

TEST_F(Format0, RetryIsAppliedOnceUntilItsRecordExpires) {
  const std::string plain = OldAdd(R"(,"idempotency_key":"k")");
  const std::string indexed = OldAdd(R"(,"idempotency_key":"l","idempotency_index":1)");
  WriteLog({plain, plain, indexed, indexed, OldTick(0, 1), OldTick(1, 20'000), plain, indexed});
  EXPECT_EQ(Migrate(), (Keys{{"n", "3@7"}}));
}

// A retry with a newer index renews the record only if both have the same fingerprint.
TEST_F(Format0, RetryWithANewerIndexRenewsItsRecord) {
  const std::string plain = OldAdd(R"(,"idempotency_key":"k")");
  WriteLog(
      {plain, OldTick(0, 1), OldAdd(R"(,"idempotency_key":"k","idempotency_index":2)"), OldTick(1, 20'000), plain});
  EXPECT_EQ(Migrate(), (Keys{{"n", "1@1"}}));
}

TEST_F(Format0, EarliestCommandsAreMigratedUnlessAResultDependsOnTheTimeOfDay) {
  const std::string add = OldAdd(R"(,"once":"k")"), tick = R"({"op":"clock","now":1795000000000,"keys":9,"ttl":9})";
  WriteLog({tick, add, add, tick});
  EXPECT_EQ(Migrate(), (Keys{{"n", "1@2"}}));
  WriteLog({add, tick, add});
  EXPECT_THAT(Migrate()[""], ::testing::HasSubstr("index 3: its idempotency key"));
}

TEST_F(Format0, UnknownOperationOrFieldIsRefused) {
  for (const std::string& command : {std::string(R"({"op":"swap","key":"a"})"), OldPut("a", "", R"(,"if_value":"")")}) {
    WriteLog({OldPut("a", "1"), command});
    EXPECT_THAT(Migrate()[""], ::testing::HasSubstr("cannot replay the entry at index 2"));
  }
}

TEST_F(Format0, OneKeyOfASnapshotDecidesForAll) {
  for (const std::string& telling : {std::string(), std::string("1234567"), std::string("\0\1\0\0\0\0\0\0", 8)}) {
    const std::string path = WriteSnapshot(5, OldKey("a", Nuls(9)) + OldKey("z", telling));
    EXPECT_TRUE(format_0::IsOld(Check()));
    EXPECT_EQ(Migrate(path), (Keys{{"a", Nuls(9) + "@2"}, {"z", telling + "@2"}}));
  }
}

TEST_F(Format0, DataOfFormat1IsNeverTakenForIt) {
  const std::string json = OldPut("a", "1");
  const std::string path = WriteSnapshot(5, NewKey("a", json) + NewKey("b", ""));
  WriteLog({"", EncodePut("{", json), json}, 5);
  EXPECT_TRUE(Check().ok());
  EXPECT_EQ(Migrate(path), (Keys{{"a", json + "@2"}, {"b", "@2"}}));
  WriteSnapshot(5, OldKey("a", Nuls(2) + std::string(6, '\xff')));
  EXPECT_TRUE(Check().ok()) << "the latest possible deadline";
}

TEST_F(Format0, CorruptSnapshotProvesNothing) {
  const std::string path = WriteSnapshot(5, OldKey("a", "1"));
  const std::string bytes = files_.Contents(path);
  files_.Put(path, bytes.substr(0, bytes.size() - 1));
  EXPECT_TRUE(Check().ok());
}

TEST_F(Format0, OldCommandsDecideIfNoKeyDoes) {
  WriteSnapshot(5, OldKey("a", Nuls(9)));
  WriteLog({OldPut("b", "2")}, 5);
  EXPECT_EQ(Migrate(), (Keys{{"a", Nuls(9) + "@2"}, {"b", "2@6"}}));
}

TEST_F(Format0, CorruptOldLogIsRefusedAndNotRepaired) {
  WriteLog({OldPut("a", "1"), OldPut("b", "damaged"), OldPut("c", "3")});
  for (const char* path : {"d/raft.wal", "d/raft.end"}) {
    std::string bytes = files_.Contents(path);
    if (const size_t at = bytes.find("damaged"); at != std::string::npos) files_.Put(path, bytes.replace(at, 1, "D"));
  }
  EXPECT_TRUE(format_0::IsOld(Check()));
  EXPECT_THAT(Migrate()[""], ::testing::HasSubstr("d/raft.wal"));
}

TEST_F(Format0, SnapshotThatANewServerHasMovedAwayIsUsed) {
  const std::string path = WriteSnapshot(5, OldKey("a", "1"));
  WriteLog({}, 5);
  ASSERT_TRUE(files_.Rename(path, path + ".damaged").ok());
  EXPECT_TRUE(format_0::IsOld(Check()));
  EXPECT_EQ(Migrate(), (Keys{{"a", "1@2"}}));
}

TEST_F(Format0, SnapshotOfANewServerIsUsedOnlyAsTheLastResort) {
  const std::string old = WriteSnapshot(5, OldKey("a", "postgres://db1"));
  WriteLog({OldPut("b", "2"), EncodeClock(0, 500)}, 5);
  WriteSnapshot(7, OldKey("a", "postgres://db1"));
  EXPECT_TRUE(format_0::IsOld(Check()));
  EXPECT_EQ(Migrate(), (Keys{{"a", "postgres://db1@2"}, {"b", "2@6"}}));
  ASSERT_TRUE(files_.Remove(old).ok());
  EXPECT_TRUE(format_0::IsMixed(Check())) << "the remaining snapshot lacks the key b";
}

TEST_F(Format0, CommandsThatTheSnapshotOfANewServerLacksAreSalvaged) {
  WriteLog({OldAdd(""), OldAdd(""), OldPut("b", "old"), OldPut("c", "old"), EncodePut("c", "new")}, 1);
  WriteSnapshot(6, OldKey("c", Nuls(8) + "new", 6) + OldKey("n", "1"));
  EXPECT_TRUE(format_0::IsMixed(Check()));
  EXPECT_EQ(Migrate(), (Keys{{"b", "old@4"}, {"c", "new@6"}, {"n", "2@3"}}));
}

TEST_F(Format0, NewWritesMakeADirectoryMixedAndAreAppliedOnTop) {
  WriteLog({OldPut("a", "old"), OldPut("b", "old"), EncodePut("b", "new")});
  EXPECT_TRUE(format_0::IsMixed(Check()));
  EXPECT_EQ(Migrate(), (Keys{{"a", "old@1"}, {"b", "new@3"}}));
}

TEST_F(Format0, SnapshotWithKeysOfBothFormatsIsRefusedIfThatShows) {
  const std::string path = WriteSnapshot(5, OldKey("a", "1") + NewKey("b", "\xff"));
  EXPECT_THAT(Migrate(path)[""], ::testing::HasSubstr("keys of both"));
}

TEST_F(Format0, SnapshotOfAnOlderLayoutIsRefusedUnlessTheLogIsComplete) {
  std::string pair;
  PutString(pair, "key");
  PutString(pair, "value");
  const std::string path = WriteSnapshot(1, pair + Nuls(8));
  EXPECT_TRUE(absl::IsUnimplemented(Check()));
  EXPECT_THAT(Migrate(path)[""], ::testing::HasSubstr("has a layout"));
  WriteLog({OldPut("key", "value")});
  EXPECT_EQ(Migrate(), (Keys{{"key", "value@1"}}));
}

}  // namespace
}  // namespace raftly::testing
