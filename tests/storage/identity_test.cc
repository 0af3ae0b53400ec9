// Tests the identity file, which records the node and the cluster that a data directory belongs to.
#include "raft/storage/identity.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "tests/support/faulty_files.h"

namespace raftly {
namespace {

using ::testing::AllOf;
using testing::FaultyFiles;
using ::testing::HasSubstr;

const std::string kCluster = UniqueId(0x0123456789abcdef, 0xfedcba9876543210);
const std::string kIncarnation = UniqueId(0, 1);
const Identity kNode1{kCluster, "node1", kIncarnation};

std::string Checksummed(const std::string& fields) {
  return absl::StrCat(fields, ",\"crc32\":\"", absl::Hex(Checksum(fields), absl::kZeroPad8), "\"}\n");
}

TEST(Identity, EveryFlippedBitIsDataLoss) {
  const std::string good = EncodeIdentity(kNode1);
  for (size_t bit = 0; bit < 8 * good.size(); ++bit) {
    std::string text = good;
    text[bit / 8] = static_cast<char>(text[bit / 8] ^ (1 << bit % 8));
    EXPECT_TRUE(absl::IsDataLoss(DecodeIdentity(text, "identity").status())) << text;
  }
}

TEST(Incarnations, AreOrderedOnlyWithinOneDirectory) {
  for (const uint64_t number : {uint64_t{0}, UINT64_MAX / 2, UINT64_MAX}) {
    const std::string first = UniqueId(number, 7), second = NextIncarnation(first, number);
    EXPECT_TRUE(IsLaterIncarnation(second, first));
    EXPECT_FALSE(IsLaterIncarnation(first, second));
    EXPECT_FALSE(IsLaterIncarnation(first, first));
    EXPECT_FALSE(IsLaterIncarnation(second, UniqueId(number, 8)));
  }
  EXPECT_FALSE(IsSameDirectory("", ""));
}

TEST(Identity, IsEncodedAsOneLineOfJson) {
  EXPECT_EQ(EncodeIdentity(kNode1), R"({"cluster_id":"0123456789abcdeffedcba9876543210","node_id":"node1",)"
                                    R"("incarnation":"00000000000000000000000000000001","format":1,"crc32":"42e502b8"})"
                                    "\n");
}

TEST(Identity, WrittenIdentityIsReadBack) {
  FaultyFiles files;
  EXPECT_EQ(*ReadIdentity(files, "d"), std::nullopt) << "the file does not exist";
  ASSERT_TRUE(WriteIdentity(files, "d", {"", "node1", kIncarnation}).ok());
  EXPECT_EQ(**ReadIdentity(files, "d"), (Identity{"", "node1", kIncarnation})) << "the cluster id is not known yet";
  ASSERT_TRUE(WriteIdentity(files, "d", kNode1).ok());
  EXPECT_EQ(**ReadIdentity(files, "d"), kNode1);
}

TEST(Identity, UnknownFieldsAreIgnored) {
  EXPECT_TRUE(DecodeIdentity(Checksummed(R"({"later":[1],"cluster_id":"","node_id":"n","incarnation":")" +
                                         kIncarnation + R"(","format":1)"),
                             "d/identity")
                  .ok());
}

TEST(Identity, InvalidFileIsDataLossNamingFileAndField) {
  const std::string good = EncodeIdentity(kNode1);
  const auto with = [&good](const std::string& from, const std::string& to) {
    std::string text = good.substr(0, good.rfind(','));
    return Checksummed(text.replace(text.find(from), from.size(), to));
  };
  const struct {
    std::string text;
    std::string expected_error;
  } cases[] = {
      {"", "checksum"},
      {Checksummed("["), "JSON"},
      {good.substr(0, good.size() / 2), "checksum"},
      {std::string(40, '\0'), "checksum"},
      {good + good, "checksum"},
      {with("\"format\":1", "\"form\":1"), "format"},
      {with("\"format\":1", "\"format\":\"1\""), "format"},
      {with("cluster_id", "cluster"), "cluster_id"},
      {with("0123456789abcdef", "0123456789ABCDEF"), "cluster_id"},
      {with("0123456789abcdef", ""), "cluster_id"},
      {with("\"" + kCluster + "\"", "7"), "cluster_id"},
      {with("node_id", "id"), "node_id"},
      {with("\"node1\"", "\"\""), "node_id"},
      {with("\"node1\"", "null"), "node_id"},
      {with("incarnation", "life"), "incarnation"},
      {with(kIncarnation, kIncarnation + "0"), "incarnation"},
      {with(kIncarnation, ""), "incarnation"},
  };
  for (const auto& [text, expected_error] : cases) {
    FaultyFiles files;
    files.Put("d/identity", text);
    const absl::Status status = ReadIdentity(files, "d").status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << text;
    EXPECT_THAT(std::string(status.message()), AllOf(HasSubstr("d/identity"), HasSubstr(expected_error))) << text;
  }
}

TEST(Identity, LaterFormatIsRejectedNamingTheFormat) {
  FaultyFiles files;
  files.Put("d/identity", Checksummed(R"({"format":2,"anything":true)"));
  const absl::Status status = ReadIdentity(files, "d").status();
  EXPECT_TRUE(absl::IsFailedPrecondition(status));
  EXPECT_THAT(std::string(status.message()), AllOf(HasSubstr("d/identity"), HasSubstr("format 2")));
}

TEST(ClusterId, IsDecodedOnlyFromConfigurationEntries) {
  const auto entry = [](EntryType type, const std::string& data) {
    return Entry{.index = {3}, .term = {1}, .type = type, .data = Bytes(data)};
  };
  EXPECT_EQ(DecodeClusterId(entry(EntryType::kConfig, EncodeClusterId(kCluster))), kCluster);
  EXPECT_EQ(DecodeClusterId(entry(EntryType::kConfig, R"({"members":[],"cluster_id":")" + kCluster + "\"}")), kCluster);
  EXPECT_EQ(DecodeClusterId(entry(EntryType::kNormal, EncodeClusterId(kCluster))), std::nullopt)
      << "a client's command";
  for (const char* other : {"", "x", "[]", "{}", R"({"cluster_id":7})", R"({"cluster_id":"abc"})"}) {
    EXPECT_EQ(DecodeClusterId(entry(EntryType::kConfig, other)), std::nullopt) << other;
  }
}

}  // namespace
}  // namespace raftly
