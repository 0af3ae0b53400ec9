// Sends invalid requests to all HTTP handlers over real sockets. Every response must be well-formed HTTP and every
// error JSON. The server must neither return status 500 nor hang, and must serve valid requests afterwards.
//
// RAFTLY_FUZZ_SECONDS lets the test run longer. RAFTLY_FUZZ_SEED generates other requests.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <random>
#include <string>

#include "tests/server/api/fuzz_client.h"
#include "tests/server/api/fuzz_node.h"
#include "tests/server/api/fuzz_requests.h"

namespace raftly {
namespace {

constexpr int kRequests = 4000;

uint64_t FromEnvironment(const char* name, uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

class HttpFuzz : public ::testing::Test {
 protected:
  // Sends at least kRequests requests, and runs for at least RAFTLY_FUZZ_SECONDS seconds.
  template <class Send>
  void Fuzz(const Send& send) {
    const uint64_t seed = FromEnvironment("RAFTLY_FUZZ_SEED", 1);
    const uint64_t seconds = FromEnvironment("RAFTLY_FUZZ_SECONDS", 0);
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
    FuzzRequests requests(seed);
    FuzzClient client(node_.port());
    uint64_t sent = 0;
    std::string before;
    while (sent < kRequests || std::chrono::steady_clock::now() < until) {
      const FuzzRequest request = requests.Next();
      const std::string error_text = send(client, request);
      ++sent;
      ASSERT_EQ(error_text, "") << "request " << sent << " of seed " << seed << ":\n"
                                << Printable(request.Bytes()) << "\nafter:\n"
                                << before;
      before = Printable(request.Bytes());
    }
    RecordProperty("requests", std::to_string(sent));
    std::cout << sent << " requests of seed " << seed << "\n";
  }

  void TearDown() override {
    FuzzClient client(node_.port());
    for (const FuzzRequest& request : FuzzRequests::Valid()) {
      const FuzzAnswer answer = client.HandleLocally(request);
      EXPECT_EQ(answer.error_text, "");
      EXPECT_EQ(answer.status, 200) << Printable(request.Bytes()) << "\n" << answer.body;
      if (request.Bytes().starts_with("GET /api/log")) {
        EXPECT_NE(answer.body.find(R"("kind":"write")"), std::string::npos) << "the fuzzed entries must be commands";
      }
    }
  }

  FuzzNode node_;
};

TEST_F(HttpFuzz, BrokenBodiesTargetsAndHeadersGetValidResponses) {
  Fuzz([](FuzzClient& client, const FuzzRequest& request) { return client.HandleLocally(request).error_text; });
}

// Mutates arbitrary bytes of a request, including its Content-Length. The server may not respond at all, but any
// response that it sends must be valid.
TEST_F(HttpFuzz, BrokenFramingGetsValidResponsesOrNone) {
  std::mt19937_64 random(FromEnvironment("RAFTLY_FUZZ_SEED", 1));
  Fuzz([&](FuzzClient& client, const FuzzRequest& request) {
    std::string bytes = request.Bytes();
    for (int i = 0; i < 3; ++i) BreakBytes(bytes, random);
    return client.SendAndClose(bytes);
  });
}

}  // namespace
}  // namespace raftly
