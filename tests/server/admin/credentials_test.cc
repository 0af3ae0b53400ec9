// Tests that the server notices changes of its certificate and token files.
#include "server/admin/credentials.h"

#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <string>

#include "tests/support/process.h"

namespace raftly {
namespace {

// A node reads its files before it recovers its log, and watches them only afterwards. That can take minutes.
TEST(Credentials, AFileThatChangesWhileTheNodeStartsIsReloaded) {
  const test::TemporaryDirectory directory;
  const auto token = [](const std::string& name, char digit) {
    return R"({"name":")" + name + R"(","role":"read","sha256":")" + std::string(64, digit) + "\"}";
  };
  Options options;
  options.tokens.path = directory.path() + "/tokens.json";
  test::WriteFile(options.tokens.path, "[" + token("kept", '1') + "," + token("revoked", '2') + "]");
  const Logger log("node1", LogLevel::kError);
  std::promise<size_t> reloaded_tokens;
  Credentials credentials(options, log);
  ASSERT_TRUE(credentials.status().ok()) << credentials.status();

  test::WriteFile(options.tokens.path, "[" + token("kept", '1') + "]");
  credentials.Watch([&](const std::shared_ptr<const TokenTable>& table) { reloaded_tokens.set_value(table->size()); });

  std::future<size_t> count = reloaded_tokens.get_future();
  ASSERT_EQ(count.wait_for(std::chrono::seconds(60)), std::future_status::ready);
  EXPECT_EQ(count.get(), 1u);
}

}  // namespace
}  // namespace raftly
