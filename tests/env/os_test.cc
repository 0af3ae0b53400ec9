// Both variants of base/os must pass these tests.
#include "base/os/os.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

namespace raftly::os {
namespace {

constexpr std::chrono::milliseconds kPatiently = std::chrono::seconds(30), kNow{0};

class WatchedSocket : public ::testing::Test {
 protected:
  WatchedSocket() {
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends_), 0);
    fcntl(ours(), F_SETFL, O_NONBLOCK);
    EXPECT_EQ(watcher_->Watch(ours(), awaited_, this), 0);
    EXPECT_EQ(watcher_->Wait(kPatiently).size(), 1u) << "a new socket is writable";
  }
  ~WatchedSocket() override {
    close(ours());
    close(theirs());
  }
  int ours() const { return ends_[0]; }
  int theirs() const { return ends_[1]; }

  int ends_[2] = {};
  const Wakeup wakeup_;
  AwaitedEvents awaited_;
  const std::unique_ptr<SocketWatcher> watcher_ = SocketWatcher::Create(wakeup_);
};

TEST_F(WatchedSocket, UnreadInputIsReportedOnce) {
  ASSERT_EQ(write(theirs(), "x", 1), 1);
  const auto events = watcher_->Wait(kPatiently);
  ASSERT_EQ(events.size(), 1u);
  EXPECT_EQ(events[0].tag, this);
  EXPECT_FALSE(events[0].hung_up);
  EXPECT_TRUE(watcher_->Wait(kNow).empty());
}

TEST_F(WatchedSocket, HalfCloseIsAHangUp) {
  shutdown(theirs(), SHUT_WR);
  const auto events = watcher_->Wait(kPatiently);
  ASSERT_EQ(events.size(), 1u);
  EXPECT_TRUE(events[0].hung_up);
  EXPECT_TRUE(watcher_->Wait(kNow).empty());
}

TEST_F(WatchedSocket, OwnShutdownIsReportedOnceEvenWithUnreadInput) {
  ASSERT_EQ(write(theirs(), "x", 1), 1);
  ASSERT_EQ(watcher_->Wait(kPatiently).size(), 1u);
  shutdown(ours(), SHUT_RDWR);
  const auto events = watcher_->Wait(kPatiently);
  ASSERT_EQ(events.size(), 1u);
  EXPECT_TRUE(events[0].hung_up);
  EXPECT_TRUE(watcher_->Wait(kNow).empty());
}

TEST_F(WatchedSocket, SpaceIsReportedAfterAWriteWouldHaveBlocked) {
  std::string data(1 << 16, 'x');
  while (write(ours(), data.data(), data.size()) > 0) continue;
  awaited_.space = true;
  EXPECT_TRUE(watcher_->Wait(kNow).empty());
  while (recv(theirs(), data.data(), data.size(), MSG_DONTWAIT) > 0) continue;
  EXPECT_EQ(watcher_->Wait(kPatiently).size(), 1u);
}

TEST_F(WatchedSocket, WakeupEndsAWaitWithoutAnEvent) {
  for (int i = 0; i < 100'000; ++i) wakeup_.Signal();  // more than a pipe holds
  EXPECT_TRUE(watcher_->Wait(std::chrono::hours(1)).empty());
}

TEST_F(WatchedSocket, UnwatchedSocketIsNotReported) {
  watcher_->Unwatch(ours());
  ASSERT_EQ(write(theirs(), "x", 1), 1);
  EXPECT_TRUE(watcher_->Wait(kNow).empty());
}

TEST(PrivateFile, KeepsItsPathAndDisappearsWithItsOwner) {
  std::optional<PrivateFile> file(std::in_place);
  ASSERT_EQ(file->Write("first"), 0);
  const std::string path = file->path();
  std::ifstream before(path);
  ASSERT_EQ(file->Write("second"), 0);
  std::string old_text, new_text;
  before >> old_text;
  std::ifstream(path) >> new_text;
  EXPECT_EQ(old_text, "first");
  EXPECT_EQ(new_text, "second");
  file.reset();
  EXPECT_FALSE(std::filesystem::exists(path));
}

}  // namespace
}  // namespace raftly::os
