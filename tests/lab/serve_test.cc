// Tests the lab's HTTP server, which runs without a cluster, and the export of an experiment as a self-contained page.
#include "lab/cli/serve.h"

#include <gmock/gmock.h>
#include <httplib.h>

#include "lab/cli/page.h"
#include "lab/course/catalogue.h"
#include "server/api/assets.h"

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

TEST(LabServer, RedirectsAPathBelowAPageToThatPage) {
  Router router;
  RegisterLabAssets(router);
  for (const auto& [target, location] : {std::pair("/lab/lessons/", "../lessons"),
                                         {"/lab/figure-8/?utm=a/b", "../figure-8"},
                                         {"/lab/sandbox/index.html", "../sandbox"},
                                         {"/lab/lessons//", "../../lessons"},
                                         {"/lab//example.org", "../"}}) {
    const HttpResponse response = router.HandleLocally({.method = "GET", .target = target});
    EXPECT_EQ(response.status, 302) << target;
    EXPECT_EQ(FindHeader(response.headers, "Location"), location);
  }
  for (const char* target : {"/lab/", "/lab/lessons?from=a/b"})
    EXPECT_EQ(router.HandleLocally({.method = "GET", .target = target}).status, 200) << target;
}

TEST(LabPage, ContainsBothRunsAndTheEngineAndLoadsNoOtherFiles) {
  const std::string page = RenderPage(FindIncident("ack-before-quorum")->document);
  const auto part = [&](const std::string& name) {
    const size_t begin = page.find('>', page.find("id=\"saved-" + name + "\"")) + 1;
    return page.substr(begin, page.find("</script>", begin) - begin);
  };
  const auto story = nlohmann::json::parse(part("data")).at("story");
  EXPECT_EQ(story.at("on").at("outcome").value("bad", false), false);
  EXPECT_EQ(story.at("off").at("outcome").at("bad"), true);
  EXPECT_THAT(part("engine"), ::testing::StartsWith("H4sI")) << "the beginning of every gzip file, in base64";
  EXPECT_THAT(part("worker"), HasSubstr("WebAssembly"));
  EXPECT_EQ(page.find(" src=\""), page.npos);
  EXPECT_EQ(page.find("<link"), page.npos);
}

TEST(LabServer, ErrorNamesThePortThatIsInUse) {
  LabServer first({.host = "127.0.0.1", .port = 0});
  ASSERT_TRUE(first.Start().ok());
  LabServer second({.host = "127.0.0.1", .port = first.port()});
  EXPECT_THAT(std::string(second.Start().message()), HasSubstr(std::to_string(first.port())));
}

}  // namespace
}  // namespace raftly
