// Everything that differs between the versions of cpp-httplib, from 0.11 on. Most functions are templates only so that
// the compiler can choose a branch.
#pragma once

#include <httplib.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>

namespace raftly {

// Stops the client from percent-encoding paths, for callers that have encoded them already.
void SendPathsAsTheyAre(auto& client) {
  if constexpr (requires { client.set_path_encode(false); }) {
    client.set_path_encode(false);
  } else {
    client.set_url_encode(false);
  }
}

// Sets the timeout for connecting, in a way that also works after a fork.
inline void SetConnectTimeout(httplib::Client& client, std::chrono::microseconds timeout) {
#ifdef CPPHTTPLIB_USE_NON_BLOCKING_GETADDRINFO
  // Given whole seconds, httplib would resolve names with getaddrinfo_a, whose threads are missing in a child process.
  client.set_connection_timeout(/*sec=*/0, /*usec=*/timeout.count());
#else
  client.set_connection_timeout(timeout);
#endif
}

// The callback that a request calls while its response arrives. It can cancel the request.
auto& DownloadProgressOf(auto& request) {
  if constexpr (requires { request.download_progress; }) {
    return request.download_progress;
  } else {
    return request.progress;
  }
}

// Requires: `client` uses HTTPS.
SSL_CTX* SslContextOf(auto& client) {
  if constexpr (requires { client.tls_context(); }) {
    return static_cast<SSL_CTX*>(client.tls_context());
  } else {
    return client.ssl_context();
  }
}

// Switches off httplib's own comparison of host names where that is possible. The caller must let OpenSSL compare them.
void SkipOwnHostNameCheck(auto& client) {
  if constexpr (requires { client.enable_server_hostname_verification(false); })
    client.enable_server_hostname_verification(false);
}

// Like client.send(), but never sends the request twice. Newer versions of httplib do that if a TLS connection closes
// just after the request was written. The server may have executed it, so this function returns Error::Read instead.
// Afterwards, `client` may send further requests only through this function.
httplib::Result SendOnce(auto& client, httplib::Request request) {
  using Error = decltype(client.send(request).error());
  if constexpr (requires { client.set_header_writer(nullptr); }) {
    // An empty header keeps httplib from adding "Expect: 100-continue", which would cost a round trip.
    request.headers.erase("Expect");
    request.headers.emplace("Expect", "");
    // Only an exception stops the second attempt, because some versions ignore the result of the header writer.
    struct SecondAttempt {};
    const auto written = std::make_shared<bool>(false);
    client.set_header_writer([written](httplib::Stream& stream, httplib::Headers& headers) {
      if (std::exchange(*written, true)) throw SecondAttempt();
      std::string text;
      for (const auto& [name, value] : headers) {
        if (name != "Expect") text.append(name).append(": ").append(value).append("\r\n");
      }
      return stream.write(text.append("\r\n"));
    });
    try {
      httplib::Result result = client.send(request);
      if (result || !*written || result.error() == Error::Write || result.error() == Error::Canceled) return result;
    } catch (const SecondAttempt&) {  // NOLINT(bugprone-empty-catch)
    }
    return httplib::Result(nullptr, Error::Read);
  } else {
    static_assert(
        !requires { Error::SSLPeerCouldBeClosed_; }, "cpp-httplib 0.12 to 0.14.0 may send a request twice");
    return client.send(request);
  }
}

}  // namespace raftly
