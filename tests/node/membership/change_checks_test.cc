#include "raft/node/change_checks.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "raft/membership/admission.h"
#include "raft/membership/membership_steps.h"
#include "raft/storage/identity.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(CheckChange, AVoterCountsOnceItHasStoredWhatWasCommittedAtTheArrival) {
  const Members now = BuildMembers({.voters = {"a", "b", "c"}}, {});
  NodeStatus leader{.id = "a", .commit_index = Index{90}};
  leader.peers = {{.id = "b", .match = Index{90}, .reachable = true, .last_contact = Time(2s)},
                  {.id = "c", .match = Index{49}, .reachable = true, .last_contact = Time(2s)}};
  const auto remove = [&](const NodeId& node) {
    return CheckChange(now, RemoveMember(now, node), leader, {Time(1s), Index{50}}, AddressForm::kHostAndPort).status();
  };
  EXPECT_TRUE(AwaitsVoters(remove("b")));
  EXPECT_TRUE(remove("c").ok());
  leader.peers[1].match = Index{50};
  EXPECT_TRUE(remove("b").ok());
  leader.peers[1].reachable = false;
  EXPECT_TRUE(absl::IsOutOfRange(remove("b")));
  EXPECT_FALSE(AwaitsVoters(remove("b")));
}

TEST(CheckChange, ARefusalDoesNotBlameAVoterWhoseReplyMayStillArrive) {
  const Members now = BuildMembers({.voters = {"a", "b", "c"}}, {});
  NodeStatus leader{.id = "a"};
  leader.peers = {{.id = "b", .match = Index{49}, .reachable = true}, {.id = "c"}};
  const auto remove = [&](const NodeId& node) {
    return CheckChange(now, RemoveMember(now, node), leader, {Time(1s), Index{50}}, AddressForm::kHostAndPort)
        .status()
        .ToString();
  };
  EXPECT_THAT(remove("a"), testing::HasSubstr(": c does not respond;"));
  EXPECT_THAT(remove("c"), testing::HasSubstr(": b has not responded yet;"));
  leader.peers[0].last_contact = Time(2s);
  EXPECT_THAT(remove("a"), testing::HasSubstr(": c does not respond;"));
  EXPECT_THAT(remove("c"), testing::HasSubstr(": b lacks committed entries;"));
}

TEST(CheckAddress, OnlyAnOwnTransportMayUseOtherForms) {
  for (const char* address : {"b:1", ":1", "a_b-c.example.:65535", "[fe80::1%br-0]:1", "123456789012:1"})
    EXPECT_TRUE(CheckAddress(address, AddressForm::kHostAndPort).ok()) << address;
  for (const char* address :
       {"http://b:7002", "b", "b:0", "b :1", "::1:1", "[b]:1", "10.0.0.256:1", "0:1", "[::ffff:0.0.0.0]:1"}) {
    EXPECT_FALSE(CheckAddress(address, AddressForm::kHostAndPort).ok()) << address;
    EXPECT_TRUE(CheckAddress(address, AddressForm::kOpaque).ok()) << address;
  }
}

TEST(CheckAddress, AllSpellingsOfLoopbackAreOneAddress) {
  for (const char* address : {":1", "LocalHost:1", "[0:0::1]:1", "[::ffff:127.0.0.1]:1"}) {
    EXPECT_TRUE(IsLoopbackAddress(address)) << address;
    EXPECT_EQ(CanonicalAddress(address), "127.0.0.1:1");
  }
  EXPECT_FALSE(IsLoopbackAddress("127.example.com:1"));
}

TEST(CheckAddress, TheLargestClusterWithAnyAcceptedAddressCanBeReadAgain) {
  for (const char byte : {'a', '"', '\0', '\x7f', '\xff'}) {
    std::string address;
    while (address.size() < 10'000 && CheckAddress(address + byte, AddressForm::kOpaque).ok()) address += byte;
    Members members{.admission_keys = std::vector(kMaxAdmissionKeys, UniqueId(1, 1))};
    for (size_t i = 0; i < kMaxMembers; ++i) {
      const NodeId id = std::string(126, 'n') + std::to_string(i);
      members.configuration.voters.insert(id);
      members.configuration.outgoing.insert(id);
      members.nodes[id] = {address,      std::string(261, 'h'),       UniqueId(1, i), true, id, 1ULL << 52,
                           {1ULL << 52}, {{1ULL << 52}, {1ULL << 52}}};
    }
    EXPECT_TRUE(DecodeMembers(EncodeMembers(members)) == members) << int{byte};
  }
}

}  // namespace
}  // namespace raftly
