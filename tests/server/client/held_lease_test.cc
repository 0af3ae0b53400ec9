// Tests that the holder of a lease learns that it may have lost it. tests/cluster/client_test.cc tests suspended time.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <future>
#include <thread>

#include "raftly/client.h"
#include "tests/server/client/scripted_server.h"

namespace raftly::client {
namespace {

using ::testing::HasSubstr;

std::string Renewed(int ttl_ms) { return RawResponse(200, R"({"id":7,"ttl_ms":)" + std::to_string(ttl_ms) + "}"); }

// On an overloaded machine, a short lease may rightly count as expired. So this function tries longer ones too.
bool HoldsForSomeTimeToLive(const std::function<bool(int ttl_ms)>& condition) {
  return condition(300) || condition(3000) || condition(30'000);
}

class HoldLease : public ::testing::Test {
 protected:
  void Hold(std::vector<std::string> answers) {
    held_.reset();
    loss_ = {};
    server_ = std::make_unique<ScriptedServer>(std::move(answers));
    client_ = *Client::Open({.endpoints = {server_->address()}, .deadline = std::chrono::seconds(60)});
    // set_value throws if it is called twice.
    held_ = *client_->HoldLease(7, [this](const absl::Status& why) { loss_.set_value(why); });
  }
  void AwaitRequests(size_t count) const {
    while (server_->requests().size() < count) std::this_thread::yield();
  }

  std::promise<absl::Status> loss_;
  std::unique_ptr<ScriptedServer> server_;
  std::unique_ptr<Client> client_;
  std::unique_ptr<HeldLease> held_;
};

TEST_F(HoldLease, KeepAlivesOutlastErrors) {
  // HoldLease repeats a slow first keep-alive, so two must succeed.
  Hold({Renewed(300), Renewed(300), ForeignResponse(404), RawResponse(503), RawResponse(504), RawResponse(507),
        RawResponse(401), Renewed(300)});
  AwaitRequests(9);
  EXPECT_EQ(server_->requests().back().line, "POST /api/leases/7/keep-alive HTTP/1.1");
}

TEST_F(HoldLease, KeepAlivesPostponeTheLoss) {
  EXPECT_TRUE(HoldsForSomeTimeToLive([&](int ttl_ms) {
    Hold({Renewed(ttl_ms)});
    AwaitRequests(5);
    return !held_->may_be_lost();
  }));
}

TEST_F(HoldLease, TimeLeftIsAtMostTheTimeToLiveAndZeroAfterARevocation) {
  Hold({Renewed(3'600'000)});
  EXPECT_GT(held_->time_left(), std::chrono::minutes(30));
  EXPECT_LE(held_->time_left(), std::chrono::hours(1));
  ASSERT_TRUE(client_->RevokeLease(7).ok());
  EXPECT_EQ(held_->time_left().count(), 0);
}

TEST_F(HoldLease, TimeToLiveCountsFromFirstAttemptAndFlagStaysTrue) {
  // HoldLease repeats a slow keep-alive once, so two of them must be slow.
  const std::string busy = RawResponse(503, "", "Retry-After: 1\r\n");
  Hold({busy, Renewed(900), busy, Renewed(900)});
  EXPECT_TRUE(held_->may_be_lost());
  AwaitRequests(6);
  EXPECT_TRUE(held_->may_be_lost());
}

TEST_F(HoldLease, SilenceOfTheServerIsReported) {
  Hold({Renewed(300), Renewed(300), kHang});
  const absl::Status why = loss_.get_future().get();
  EXPECT_TRUE(absl::IsUnavailable(why));
  EXPECT_THAT(std::string(why.message()), HasSubstr("lease 7 may have expired"));
  EXPECT_TRUE(held_->may_be_lost());
}

TEST_F(HoldLease, RevocationByAnotherClientIsReportedAfterNextKeepAlive) {
  EXPECT_TRUE(HoldsForSomeTimeToLive([&](int ttl_ms) {
    Hold({Renewed(ttl_ms), Renewed(ttl_ms), RawResponse(404)});
    return absl::IsNotFound(loss_.get_future().get());
  }));
  EXPECT_TRUE(held_->may_be_lost());
}

TEST_F(HoldLease, RevocationByThisClientSetsFlagAtOnce) {
  Hold({Renewed(86'400'000), RawResponse(200)});
  ASSERT_TRUE(client_->RevokeLease(8).ok());
  EXPECT_FALSE(held_->may_be_lost());
  ASSERT_TRUE(client_->RevokeLease(7).ok());
  EXPECT_TRUE(held_->may_be_lost());
  EXPECT_TRUE(absl::IsNotFound(loss_.get_future().get()));
}

TEST_F(HoldLease, HolderThatLetsGoAtOnceStillGetsItsCallback) {
  Hold({Renewed(86'400'000), RawResponse(200)});
  ASSERT_TRUE(client_->RevokeLease(7).ok());
  held_.reset();
  EXPECT_EQ(loss_.get_future().wait_for(std::chrono::seconds(0)), std::future_status::ready);
}

TEST_F(HoldLease, DestructorStopsWithoutCallbackAndWithoutWaitingForNextRenewal) {
  Hold({Renewed(86'400'000)});
  held_.reset();
  EXPECT_EQ(loss_.get_future().wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  EXPECT_EQ(server_->requests().size(), 1U);
}

}  // namespace
}  // namespace raftly::client
