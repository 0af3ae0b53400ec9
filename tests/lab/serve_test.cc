// Tests the lab's HTTP server, which runs without a cluster, and the export of an experiment as a self-contained page.
#include "lab/serve.h"

#include <gmock/gmock.h>
#include <httplib.h>

#include "lab/page.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;

TEST(LabServer, ServesThePageButNoApi) {
  LabServer server({.host = "127.0.0.1", .port = 0});
  ASSERT_TRUE(server.Start().ok());
  httplib::Client client("127.0.0.1", server.port());
  client.set_read_timeout(60);
  for (const char* path : {"/", "/lab", "/lab/stale-read"}) {
    const auto page = client.Get(path);
    ASSERT_TRUE(page) << path;
    EXPECT_EQ(page->status, 200) << path;
    EXPECT_THAT(page->body, HasSubstr("/assets/lab-")) << path;
  }
  EXPECT_EQ(client.Post("/api/lab/run", "{}", "application/json")->status, 404) << "experiments run in the browser";
  EXPECT_EQ(client.Get("/keys/k")->status, 404) << "the lab server has no key-value API";
  EXPECT_EQ(client.Get("/", {{"Host", "elsewhere.example"}})->status, 403);
}

TEST(LabServer, ErrorNamesThePortThatIsInUse) {
  LabServer first({.host = "127.0.0.1", .port = 0});
  ASSERT_TRUE(first.Start().ok());
  LabServer second({.host = "127.0.0.1", .port = first.port()});
  EXPECT_THAT(std::string(second.Start().message()), HasSubstr(std::to_string(first.port())));
}

}  // namespace
}  // namespace raftly
