// Everything that differs between the versions of cpp-httplib, from 0.11 on. The functions are templates only so that
// the compiler can choose a branch.
#pragma once

#include <httplib.h>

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
httplib::Result SendOnce(auto& client, const httplib::Request& request) {
  if constexpr (requires { client.set_header_writer(nullptr); }) {
    const auto attempts = std::make_shared<int>(0);
    client.set_header_writer([attempts](httplib::Stream& stream, httplib::Headers& headers) -> ssize_t {
      if (++*attempts > 1) {
        shutdown(stream.socket(), SHUT_RDWR);  // some versions ignore the result, and would send the request anyway
        return -1;
      }
      std::string text;
      for (const auto& [name, value] : headers) text.append(name).append(": ").append(value).append("\r\n");
      return stream.write(text.append("\r\n"));
    });
    httplib::Result result = client.send(request);
    if (result || *attempts == 0) return result;
    const httplib::Error error = result.error();
    const bool from_first_attempt =
        *attempts == 1 && (error == httplib::Error::Write || error == httplib::Error::Canceled);
    return from_first_attempt ? std::move(result) : httplib::Result(nullptr, httplib::Error::Read);
  } else {
    return client.send(request);
  }
}

}  // namespace raftly
