#include "server/http/client/http_client.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <httplib.h>
#include <openssl/ssl.h>

#include <atomic>
#include <csignal>
#include <fstream>
#include <thread>

#include "base/net/listener.h"
#include "tests/support/certificates.h"

namespace raftly {
namespace {

// The server closes the connection after the request's head, and before the client begins to wait for the response.
TEST(SendToNode, RequestIsNotRepeatedIfATlsConnectionClosesJustAfterIt) {
  std::signal(SIGPIPE, SIG_IGN);
  const test::Authority authority("test");
  const test::Signed own = authority.Sign({.names = "IP:127.0.0.1"});
  const SslContext context = NewSslContext({own.certificate, own.key}, {}, /*server=*/true).value();
  const int listener = BindTo("127.0.0.1", 0).value();
  ASSERT_TRUE(Listen(listener, "127.0.0.1").ok());
  fcntl(listener, F_SETFL, 0);  // blocking
  std::atomic<int> requests = 0;
  std::thread server([&] {
    for (int fd = 0; (fd = accept(listener, nullptr, nullptr)) >= 0; close(fd)) {
      const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(context.get()), SSL_free);
      SSL_set_fd(ssl.get(), fd);
      char head[1000];
      if (SSL_accept(ssl.get()) != 1 || SSL_read(ssl.get(), head, sizeof head) <= 0) continue;
      SSL_shutdown(ssl.get());
      ++requests;
      requests.notify_all();
    }
  });

  const TlsMaterial trust{.ca_certificates = authority.certificate()};
  const auto client = NewHttpClient({"127.0.0.1", LocalAddress(listener).port}, &trust).value();
  httplib::Request request;
  request.method = "POST";
  request.path = "/";
  request.content_length_ = 1;
  request.content_provider_ = [&](size_t, size_t, httplib::DataSink& sink) {
    requests.wait(0);
    return sink.write("x", 1) || true;
  };
  const httplib::Result result = SendToNode(*client, request);
  shutdown(listener, SHUT_RDWR);
  server.join();
  close(listener);
  EXPECT_FALSE(result);
  EXPECT_EQ(requests, 1);
}

TEST(NewHttpClient, ReadsTheAuthoritiesOfTheSystemOnceAndOnlyIfTheyAreNeeded) {
  const test::Authority authority("system");
  const test::Signed own = authority.Sign({.names = "IP:127.0.0.1"});
  const std::string stem = testing::TempDir() + "/authorities-" + std::to_string(getpid());
  std::ofstream(stem + ".pem") << own.certificate << own.key;
  httplib::SSLServer server((stem + ".pem").c_str(), (stem + ".pem").c_str());
  const int port = server.bind_to_any_port("127.0.0.1");
  const std::jthread listener([&] { server.listen_after_bind(); });
  setenv("SSL_CERT_FILE", (stem + ".ca").c_str(), 1);
  const auto is_trusted = [&](const char* host, const TlsMaterial& trust) {
    return bool{NewHttpClient({host, port}, &trust).value()->Get("/")};
  };

  // If this connection read the system's file, which is still missing, the later ones would fail.
  EXPECT_TRUE(is_trusted("127.0.0.1", {.ca_certificates = authority.certificate()}));
  std::ofstream(stem + ".ca") << authority.certificate();
  EXPECT_TRUE(is_trusted("127.0.0.1", {.ca_certificates = test::Authority("other").certificate()}));
  for (const char* suffix : {".ca", ".pem"}) unlink((stem + suffix).c_str());
  EXPECT_TRUE(is_trusted("127.0.0.1", {}));
  EXPECT_FALSE(is_trusted("localhost", {}));
  unsetenv("SSL_CERT_FILE");
  server.stop();
}

}  // namespace
}  // namespace raftly
