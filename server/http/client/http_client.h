// Creates HTTP clients (cpp-httplib) for connections to Raftly servers, with TLS if the server uses it.
#pragma once

#include <cstddef>
#include <memory>

#include "absl/status/statusor.h"
#include "base/net/address.h"
#include "base/net/tls_files.h"

namespace httplib {
class Client;
enum class Error;
struct Request;
struct Response;
class Result;
}  // namespace httplib

namespace raftly {

// Creates a client for `server`. It uses HTTPS, or plain HTTP if `tls` is null. Fails only if `tls` is invalid.
// `tls` holds the client's certificate and additional CAs to trust. The client checks that the server's certificate
// matches the host in `server`. A process reads the system's file of authorities at most once, and only for a server
// that no other authority vouches for.
absl::StatusOr<std::unique_ptr<httplib::Client>> NewHttpClient(const Address& server, const TlsMaterial* tls);

// Whether a Raftly server has produced `response`. Any other response, such as a proxy's own 404 or 200, says nothing
// about the request. Treat it like a connection that broke after the request was sent.
bool ComesFromRaftly(const httplib::Response& response);
// Describes a response with this HTTP status that does not come from Raftly.
std::string DescribeForeignResponse(int status);

// The limit on the body of a response from another node. The largest regular one, a page of the log, is far smaller.
inline constexpr size_t kMaxNodeResponseBytes = size_t{8} << 20;

// Sends a request to a node. Fails with Error::Canceled as soon as the response's body exceeds kMaxNodeResponseBytes.
httplib::Result SendToNode(httplib::Client& client, httplib::Request request);

// Returns the field "error" of a response body, or an empty string if there is none.
std::string ParseErrorMessage(std::string_view body);

// Describes a TLS error. Returns nullptr for other errors.
const char* TlsErrorMessage(httplib::Error error);

// Returns true if the server certainly has not received the whole request, and false if it may have executed it.
bool CertainlyNotSent(httplib::Error error);

}  // namespace raftly
