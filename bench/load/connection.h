// A keep-alive HTTP connection of the load generator, with at most one request in flight. All I/O is non-blocking,
// except the TLS handshake.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "base/net/address.h"
#include "base/net/tls_files.h"
#include "bench/load/response_parser.h"

struct ssl_st;

namespace raftly::load {

struct SocketAddress {
  sockaddr_storage address{};
  socklen_t size = 0;
};

// Resolves the host name of `address`. Returns an empty list if the host is unknown. May block, so call it before the
// measurement.
std::vector<SocketAddress> Resolve(const Address& address);

struct Connection {
  using Time = std::chrono::steady_clock::time_point;

  std::string host;                      // value for the Host header
  std::vector<SocketAddress> addresses;  // addresses of the server, tried one after another
  size_t current_address = 0;
  int fd = -1;
  SslContext tls;  // null if the connection does not use TLS
  std::shared_ptr<ssl_st> ssl;
  bool connecting = false;
  bool was_open = false;  // true once the connection has been open; used to count reconnects
  Time retry_at{};        // when to connect again after a failure
  bool busy = false;
  bool get = false;
  Time due{};       // scheduled send time of the current request; latency is measured from this time
  std::string out;  // unsent bytes of the request
  ResponseParser parser;

  bool open() const { return fd >= 0 && !connecting; }

  // Begins to connect to the server's next address. Skips addresses that fail immediately. Returns false if all of them
  // fail.
  bool StartConnecting();
  // Completes a non-blocking connect once the socket is ready. On failure, closes the socket and returns false.
  bool FinishConnecting();
  void Close();

  enum class Sent { kComplete, kPartial, kBroken };
  Sent Send();
  // Like recv, but also decrypts the data if the connection uses TLS.
  ssize_t Receive(char* buffer, size_t size) const;
};

}  // namespace raftly::load
