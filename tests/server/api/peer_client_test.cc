// Tests that a faulty peer can neither fill a node's memory nor keep one of its requests open forever.
#include "server/api/cluster/peer_client.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <string>
#include <thread>

namespace raftly {
namespace {

// Calls a peer that answers with `start`, and then repeats `more` until the caller closes the connection.
PeerResponse CallEndlessPeer(const std::string& start, const std::string& more, int pause_ms,
                             std::chrono::milliseconds timeout) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{.sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
  socklen_t size = sizeof address;
  EXPECT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  EXPECT_EQ(listen(listener, 1), 0);
  EXPECT_EQ(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
  std::thread peer([&] {
    const int connection = accept(listener, nullptr, nullptr);
    for (const std::string* text = &start; send(connection, text->data(), text->size(), MSG_NOSIGNAL) > 0; text = &more)
      poll(nullptr, 0, pause_ms);
    close(connection);
  });
  PeerResponse response = PeerClient([&](const NodeId&) {
                            return Address{"127.0.0.1", ntohs(address.sin_port)};
                          }).Call("node2", {.method = "GET", .target = "/api/health"}, timeout);
  shutdown(listener, SHUT_RDWR);
  peer.join();
  close(listener);
  return response;
}

TEST(PeerClient, EndlessBodyIsCutOffAtTheLimit) {
  const PeerResponse response = CallEndlessPeer("HTTP/1.1 200 OK\r\nContent-Length: 999999999999\r\n\r\n",
                                                std::string(1 << 20, ' '), 1, std::chrono::seconds(60));
  EXPECT_EQ(response.outcome, PeerResponse::Outcome::kNoResponse);
  EXPECT_EQ(response.error, "the response is too large");
}

TEST(PeerClient, EndlessHeadersAreCutOffAtTheDeadline) {
  const PeerResponse response =
      CallEndlessPeer("HTTP/1.1 200 OK\r\n", "More: headers\r\n", 5, std::chrono::milliseconds(200));
  EXPECT_NE(response.outcome, PeerResponse::Outcome::kResponded);
}

}  // namespace
}  // namespace raftly
