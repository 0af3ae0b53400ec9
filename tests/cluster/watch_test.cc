// Tests watches on keys, including while nodes are killed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "tests/cluster/support/event_stream.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

class Watch : public ::testing::Test {
 protected:
  void SetUp() override {
    cluster_.StartAll();
    ASSERT_TRUE(cluster_.WaitForLeader());
  }
  std::unique_ptr<EventStream> From(int node, const std::string& query, const std::string& last_id = "") const {
    return std::make_unique<EventStream>(cluster_.http_port(node),
                                         EventStream::Options{.target = "/api/watch" + query, .last_id = last_id});
  }

  TestCluster cluster_{3};
};

TEST_F(Watch, WatchFromListIndexSeesEveryLaterChange) {
  ASSERT_EQ(cluster_.Put(1, "w/a", "1").status, 200);
  const Answer list = cluster_.Ask(2, "GET", "/keys?prefix=w/");
  const std::string from = std::to_string(std::stoull(list.Field("index")) + 1);
  const auto stream = From(3, "?prefix=w/&from=" + from);
  ASSERT_EQ(stream->status(), 200) << stream->head();
  EXPECT_THAT(stream->head(), testing::HasSubstr("no-store"));
  const Answer put = cluster_.Put(1, "w/b", "two\nlines");
  ASSERT_EQ(put.status, 200);
  ASSERT_EQ(cluster_.Put(1, "elsewhere", "x").status, 200);
  ASSERT_EQ(cluster_.Delete(2, "w/a").status, 200);

  const auto first = stream->Next();
  ASSERT_TRUE(first);
  EXPECT_EQ(first->event["op"], "put");
  EXPECT_EQ(first->event["key"], "w/b");
  EXPECT_EQ(first->event["value"], "two\nlines");
  EXPECT_EQ("\"" + first->id + "\"", put.Header("etag"));
  EXPECT_EQ(std::to_string(first->event["version"].get<int64_t>()), first->id);
  const auto second = stream->Next();
  ASSERT_TRUE(second);
  EXPECT_EQ(second->event["op"], "delete");
  EXPECT_EQ(second->event["key"], "w/a");
  EXPECT_FALSE(second->event.contains("value"));
}

// Another thread writes while this thread watches. When the watched node is killed, the watch continues on the next
// node.
TEST_F(Watch, NoChangeIsMissedOrRepeatedWhileNodesAreKilled) {
  constexpr int kKills = 6;
  std::atomic<bool> stop{false};
  std::vector<std::string> acknowledged;
  std::thread writer([&] {
    for (int i = 0, node = 1; !stop; ++i) {
      const std::string value = std::to_string(i);
      if (cluster_.Put(node, "w/" + std::to_string(i % 7), value).status == 200) {
        acknowledged.push_back(value);
      } else {
        node = node % 3 + 1;
      }
    }
  });

  std::vector<std::string> received;
  std::string last_id;
  auto stream = From(1, "?prefix=w/&from=1");
  const auto receive = [&](int events) {
    for (int node = 1; events > 0; node = node % 3 + 1) {
      std::optional<EventStream::Frame> frame;
      while (events > 0 && stream->status() == 200 && (frame = stream->Next(milliseconds(3000))) &&
             frame->name.empty()) {
        EXPECT_LT(last_id.empty() ? 0 : std::stoull(last_id), std::stoull(frame->id))
            << "changes must arrive in order and only once";
        last_id = frame->id;
        received.push_back(frame->event["value"]);
        --events;
      }
      if (events > 0) stream = From(node, "?prefix=w/&from=1", last_id);
    }
  };
  for (int i = 0; i < kKills; ++i) {
    receive(20);
    cluster_.Kill(i % 3 + 1);
    receive(20);
    cluster_.Start(i % 3 + 1);
  }
  stop = true;
  writer.join();
  ASSERT_TRUE(cluster_.WaitForLeader());
  ASSERT_EQ(cluster_.Put(1, "w/end", "end").status, 200);
  while (received.back() != "end") receive(1);

  // The watch may report more values than were acknowledged, because a write can be applied although its response is
  // lost.
  size_t found = 0;
  for (const std::string& value : received)
    found += found < acknowledged.size() && value == acknowledged[found] ? 1 : 0;
  EXPECT_EQ(found, acknowledged.size()) << "first missing write: " << acknowledged[found];
  EXPECT_GE(received.size(), static_cast<size_t>(kKills * 40));
}

TEST_F(Watch, IsolatedLeaderEndsAndRefusesWatchesUnlessTheyAreStale) {
  const int isolated = cluster_.Leader().value_or(1), other = isolated % 3 + 1;
  ASSERT_EQ(cluster_.Put(isolated, "before", "v").status, 200);
  const auto stream = From(isolated, ""), stale = From(isolated, "?consistency=stale");
  const std::string node = "{\"node\":\"" + cluster_.Name(isolated) + "\"}";
  ASSERT_EQ(cluster_.Ask(other, "POST", "/api/cluster/chaos/isolate", node).status, 200);
  ASSERT_TRUE(Eventually([&] { return cluster_.Put(other, "during", "v").status == 200; }));

  const auto end = stream->Next();
  ASSERT_TRUE(end);
  EXPECT_EQ(end->name, "unavailable");
  EXPECT_FALSE(stream->Next());
  EXPECT_TRUE(stream->ended());
  EXPECT_EQ(From(isolated, "")->status(), 503);
  const auto resumed = From(other, "", stream->last_id())->Next();
  ASSERT_TRUE(resumed);
  EXPECT_EQ(resumed->event.value("key", ""), "during");

  ASSERT_EQ(cluster_.Ask(other, "POST", "/api/cluster/chaos/heal", "{}").status, 200);
  const auto late = stale->Next();
  ASSERT_TRUE(late);
  EXPECT_EQ(late->event.value("key", ""), "during");
  EXPECT_TRUE(Eventually([&] { return From(isolated, "")->status() == 200; }));
}

TEST_F(Watch, NodeThatStartsFirstDoesNotReportOldChangesAsNew) {
  ASSERT_EQ(cluster_.Put(1, "old", "v").status, 200);
  for (int node = 1; node <= 3; ++node) cluster_.Kill(node);
  cluster_.Start(1);
  std::unique_ptr<EventStream> stream;
  ASSERT_TRUE(Eventually([&] { return (stream = From(1, ""))->status() != 0; }));
  EXPECT_EQ(stream->status(), 503);
  cluster_.Start(2);
  ASSERT_TRUE(Eventually([&] { return (stream = From(1, ""))->status() == 200; }));
  ASSERT_TRUE(Eventually([&] { return cluster_.Put(1, "new", "v").status == 200; }));
  const auto first = stream->Next();
  ASSERT_TRUE(first);
  EXPECT_EQ(first->event.value("key", ""), "new");
}

// After its restart, a node has no changes from before its snapshot. So the watcher needs a later position than that,
// although it has never received a change.
TEST_F(Watch, QuietWatchSurvivesARollingRestartWithSnapshots) {
  const auto stream = From(3, "?prefix=quiet");
  ASSERT_EQ(stream->status(), 200);
  for (int node = 1; node <= 2; ++node) {
    ASSERT_TRUE(Eventually([&] { return cluster_.Put(node, "other", "v").status == 200; }));
    ASSERT_TRUE(cluster_.WaitForAgreement());
    ASSERT_EQ(cluster_.Ask(node, "POST", "/api/snapshot").status, 200);
    ASSERT_EQ(cluster_.Terminate(node), 0);
    cluster_.Start(node);
    ASSERT_TRUE(cluster_.WaitForLeader());
  }
  ASSERT_TRUE(cluster_.WaitForAgreement());
  ASSERT_EQ(cluster_.Terminate(3), 0);
  while (stream->Next()) continue;
  ASSERT_NE(stream->last_id(), "");
  int status = 0;
  EXPECT_TRUE(Eventually([&] { return (status = From(1, "?prefix=quiet", stream->last_id())->status()) != 503; }));
  EXPECT_EQ(status, 200);
}

TEST_F(Watch, WatchFromDiscardedIndexIs410) {
  for (const std::string from : {"x", "0", "-1", ""}) {
    EXPECT_EQ(cluster_.Ask(1, "GET", "/api/watch?from=" + from).status, 400) << from;
  }
  EXPECT_EQ(From(1, "", "nonsense")->status(), 400);
  // A restarted node no longer knows the changes before its last snapshot. Take a snapshot and restart node 1, so that
  // a watch from index 1 must fail.
  ASSERT_EQ(cluster_.Put(1, "k", "v").status, 200);
  ASSERT_TRUE(cluster_.WaitForAgreement());
  ASSERT_EQ(cluster_.Ask(1, "POST", "/api/snapshot").status, 200);
  EXPECT_EQ(cluster_.Status(1).Field("oldest_change"), "1");
  cluster_.Kill(1);
  cluster_.Start(1);
  std::string oldest;
  ASSERT_TRUE(Eventually([&] {
    const Answer status = cluster_.Status(1);
    oldest = status.Field("oldest_change");
    return status.status == 200 && oldest != "1";
  }));
  Answer gone;
  EXPECT_TRUE(Eventually([&] { return (gone = cluster_.Ask(1, "GET", "/api/watch?from=1")).status != 503; }));
  EXPECT_EQ(gone.status, 410);
  EXPECT_THAT(gone.Field("error"), testing::HasSubstr("before index " + oldest));
  EXPECT_EQ(From(1, "?from=" + oldest)->status(), 200);
}

}  // namespace
}  // namespace raftly::test
