// Tests HttpServer with TLS (docs/security.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "server/http/engine/event_loop.h"
#include "server/http/engine/http_server.h"
#include "server/http/engine/tls_context.h"
#include "server/http/router.h"
#include "tests/server/http/raw_client.h"
#include "tests/server/http/tls_client.h"

namespace raftly {
namespace {

using test::Authority;
using test::Signed;
using test::TlsClient;
using ::testing::HasSubstr;
using namespace std::chrono_literals;

constexpr char kAskWho[] = "GET /who HTTP/1.1\r\nHost: x\r\n\r\n";
constexpr char kServerNames[] = "DNS:localhost,IP:127.0.0.1";
// The beginning of a TLS handshake: the first bytes of a ClientHello.
constexpr std::string_view kHalfAHello("\x16\x03\x01\x02\x00\x01", 6);

class Https : public ::testing::Test {
 protected:
  Https() {
    router_.AddPriority("GET", "/who", [](const HttpRequest& request) {
      return HttpResponse{.body = absl::StrCat("nodes=", absl::StrJoin(request.client->peer_names, ","), " tls=",
                                               request.client->encrypted ? 1 : 0, " from=", request.client->address)};
    });
    router_.AddPriority("PUT", "/echo", [](const HttpRequest& request) { return HttpResponse{.body = request.body}; },
                        {.body = true});
  }
  void Start(HttpServerConfig config = {}) {
    tls_ = *TlsContext::Create(Files(), Material(clients_.Sign({.names = kServerNames})), nodes_.certificate());
    config.listen = {"127.0.0.1", 0};
    config.tls = tls_.get();
    config.write_timeout = 1h;
    http_ = std::make_unique<HttpServer>(config, router_);
    ASSERT_TRUE(http_->Bind().ok());
    ASSERT_TRUE(http_->Start().ok());
  }
  static TlsFiles Files() { return {{"http-tls-cert", "c"}, {"http-tls-key", "k"}, {"http-client-ca", "a"}}; }
  TlsMaterial Material(const Signed& own) const { return {own.certificate, own.key, clients_.certificate()}; }
  int port() const { return http_->port(); }
  std::string Ask(const TlsClient::Options& options = {}) const {
    TlsClient client(port(), options);
    client.Send(kAskWho);
    return client.Until("from=127.0.0.1");
  }

  const Authority clients_{"clients"};
  const Authority nodes_{"nodes"};
  Router router_;
  std::unique_ptr<TlsContext> tls_;
  std::unique_ptr<HttpServer> http_;
};

TEST_F(Https, RequestsAreServedOverTls) {
  Start();
  TlsClient client(port(), {.ca_certificates = clients_.certificate(), .protocols = "\x02h2\x08http/1.1"});
  ASSERT_TRUE(client.agreed());
  EXPECT_EQ(client.protocol(), "http/1.1");
  for (int i = 0; i < 3; ++i) {
    client.Send(kAskWho);
    EXPECT_THAT(client.Until("from=127.0.0.1"), HasSubstr("nodes= tls=1"));
  }
  client.Send(absl::StrCat(kAskWho, kAskWho));
  EXPECT_THAT(client.Until("from=127.0.0.1"), HasSubstr("200 OK"));
}

TEST_F(Https, LargeBodiesPassInBothDirections) {
  Start();
  const std::string body(size_t{5} << 20, 'b');
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    TlsClient client(port(), {.max_version = version});
    client.Send(absl::StrCat("PUT /echo HTTP/1.1\r\nHost: x\r\nContent-Length: ", body.size(), "\r\n\r\n", body, "!"));
    EXPECT_GT(client.Until(body).size(), body.size()) << version;
  }
}

TEST_F(Https, OldTlsVersionsAndOtherProtocolsAreRejected) {
  Start();
  for (const int version : {TLS1_VERSION, TLS1_1_VERSION}) {
    const TlsClient old(port(), {.max_version = version});
    EXPECT_FALSE(old.agreed());
    EXPECT_EQ(old.rejection(), SSL_R_TLSV1_ALERT_PROTOCOL_VERSION)
        << "the server must reject the version, not the client";
  }
  EXPECT_TRUE(TlsClient(port(), {.max_version = TLS1_2_VERSION}).agreed());
  EXPECT_FALSE(TlsClient(port(), {.protocols = std::string("\x02h2", 3)}).agreed());
}

TEST_F(Https, PlainHttpRequestGets400) {
  Start();
  const RawClient client(port());
  client.Send(kAskWho);
  const std::string answer = client.Rest();
  EXPECT_THAT(answer, HasSubstr("HTTP/1.1 400"));
  EXPECT_THAT(answer, HasSubstr("speaks https"));
}

TEST_F(Https, ClientCertificateIsOptionalButMustBeValid) {
  Start();
  EXPECT_THAT(Ask(), HasSubstr("nodes= "));
  EXPECT_THAT(Ask({.own = clients_.Sign({.names = "DNS:someone"})}), HasSubstr("nodes= "));
  EXPECT_EQ(Ask({.own = Authority("foreign").Sign({.names = "DNS:node1"})}), "");
  EXPECT_EQ(Ask({.own = nodes_.Sign({.names = "DNS:node1", .valid_from = -7200, .valid_until = -60})}), "");
}

TEST_F(Https, OnlyCertificatesOfNodeCaIdentifyNodes) {
  Start();
  EXPECT_THAT(Ask({.own = nodes_.Sign({.names = "URI:raftly:node1"})}), HasSubstr("nodes=node1 "));
  EXPECT_THAT(Ask({.own = clients_.Sign({.names = "URI:raftly:node1"})}), HasSubstr("nodes= "));
}

TEST_F(Https, UnfinishedHandshakesDisplaceOnlyEachOther) {
  Start({.max_handshakes = 4});
  TlsClient resting(port(), {});
  std::vector<std::unique_ptr<RawClient>> half;
  for (int i = 0; i < 200; ++i) {
    half.push_back(std::make_unique<RawClient>(port()));
    half.back()->Send(kHalfAHello);
    if (i % 20 != 0) continue;
    EXPECT_THAT(Ask(), HasSubstr("200 OK"));
  }
  // The server limits the number of unfinished handshakes by closing the oldest. At least the first 150 must be closed.
  for (size_t i = 0; i < 150; ++i) EXPECT_EQ(half[i]->Rest(), "") << i;
  resting.Send(kAskWho);
  EXPECT_THAT(resting.Until("from=127.0.0.1"), HasSubstr("200 OK"));
}

TEST_F(Https, AddressWithMostUnfinishedHandshakesYields) {
  Start({.max_handshakes = 4, .event_loops = 1, .request_timeout = 1h});
  const RawClient oldest(port(), 0, "127.0.0.2");
  std::vector<std::unique_ptr<RawClient>> flood(20);
  for (auto& client : flood) client = std::make_unique<RawClient>(port());
  ASSERT_TRUE(flood[10]->AwaitEnd());
  EXPECT_FALSE(oldest.HasData(0ms));
}

TEST_F(Https, UnfinishedHandshakeEndsAfterRequestTimeout) {
  Start({.request_timeout = 100ms});
  const RawClient client(port());
  client.Send(kHalfAHello);
  EXPECT_EQ(client.Rest(), "");
}

TEST_F(Https, NewCertificateAppliesOnlyToNewConnections) {
  Start();
  TlsClient before(port(), {.ca_certificates = clients_.certificate()});
  ASSERT_TRUE(tls_->Replace(Material(nodes_.Sign({.names = kServerNames})), nodes_.certificate()).ok());
  EXPECT_FALSE(TlsClient(port(), {.ca_certificates = clients_.certificate()}).agreed());
  EXPECT_TRUE(TlsClient(port(), {.ca_certificates = nodes_.certificate()}).agreed());
  before.Send(kAskWho);
  EXPECT_THAT(before.Until("from=127.0.0.1"), HasSubstr("200 OK"));
  // An invalid certificate is rejected, and the current one stays in use.
  EXPECT_FALSE(tls_->Replace({"nonsense", "nonsense", ""}, "").ok());
  EXPECT_TRUE(TlsClient(port(), {.ca_certificates = nodes_.certificate()}).agreed());
}

std::string ClientHello() {
  const SslContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(context.get()), SSL_free);
  SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_connect(ssl.get());
  char* data = nullptr;
  const long size = BIO_get_mem_data(SSL_get_wbio(ssl.get()), &data);
  return {data, static_cast<size_t>(size)};
}

// The server's chain is larger than the socket's buffers, and the client never reads it.
TEST_F(Https, TimeoutEndsAReadThatWaitsToWrite) {
  Start({.request_timeout = 500ms});
  TlsMaterial material = Material(clients_.Sign({.names = kServerNames}));
  while (material.certificate.size() < 500'000) material.certificate += clients_.certificate();
  ASSERT_EQ(tls_->Replace(material, nodes_.certificate()), absl::OkStatus());
  const RawClient client(port(), /*receive_buffer=*/4096);
  client.Send(ClientHello());
  EXPECT_TRUE(client.AwaitReset());
}

TEST(HttpLoop, WokenStreamsFinishTheirWritesBeforeAllOthersBegin) {
  constexpr int kStreams = 1000;
  int begun = 0, finished = 0, most_at_once = 0;
  std::promise<void> done;
  HttpLoop loop;
  const auto write = [&] {
    most_at_once = std::max(most_at_once, ++begun - finished);
    loop.Post([&] {
      if (++finished == kStreams) done.set_value();
    });
  };
  loop.Post([&] {
    for (int i = 0; i < kStreams; ++i) loop.PostInTurn(write);
  });
  done.get_future().wait();
  EXPECT_LT(most_at_once, kStreams / 10);
}

}  // namespace
}  // namespace raftly
