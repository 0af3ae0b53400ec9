// Sends HTTP requests to a cluster, and retries them on other nodes after connection failures and temporary errors.
//
//   const auto answer = endpoints.Send({.method = "GET", .target = "/keys/k"}, Clock::now() + 10s);
//   if (!answer.ok()) return answer.status();   // Unavailable or DeadlineExceeded
//   if (answer->status == 404) ...
//
// A failed endpoint is avoided with exponential backoff, from 25 ms up to one second. Random jitter shortens the
// backoff by up to half, so that clients do not all retry at once. A Retry-After header sets the minimum backoff.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "base/net/address.h"
#include "base/net/tls_files.h"
#include "server/client/fork.h"

namespace httplib {
class Client;
enum class Error;
struct Response;
}  // namespace httplib

namespace raftly::client {

using Clock = std::chrono::steady_clock;

// Timeout for one attempt at one server: the server's own deadline of five seconds, plus one second for the network.
inline constexpr std::chrono::seconds kMaxAttemptTimeout{6};

// The limits of the HTTP API (docs/api.md#limits). The client checks them too: a server closes the connection while a
// much longer request is still being sent, which would look like an outage.
inline constexpr size_t kMaxValueSize = size_t{1} << 20;
inline constexpr size_t kMaxRequestSize = size_t{8} << 20;
inline constexpr size_t kMaxTransactionSteps = 128;

// Returns true at `time`, or false as soon as `stop` is requested.
bool SleepUntil(Clock::time_point time, const std::stop_token& stop);
// The pause that the header Retry-After asks for; zero without that header.
Clock::duration RetryAfter(const httplib::Response& response);
bool IsConnectError(httplib::Error error);
bool IsUntrustedCertificate(httplib::Error error);

struct Endpoint {
  Address address = {};
  bool tls = false;
};

// Parses "host:port", ":port", "http://host:port" or "https://host:port", with an optional '/' at the end. A URL
// without a port has that of its scheme. Ignores spaces around the address, as after the comma in a list.
absl::StatusOr<Endpoint> ParseEndpoint(std::string_view text);
// Returns InvalidArgument if an access token would cross the network unencrypted on its way to `endpoint`.
// `override_option` names the option that disables this check, for use in the error message.
absl::Status CheckSafeForToken(const Endpoint& endpoint, const std::string& override_option);

struct Request {
  std::string method = "GET";
  std::string target = {};
  std::string body = {};
  bool is_json = true;  // false if the body is a bare value
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string idempotency_key = {};  // value of the Idempotency-Key header; empty to omit the header
  // Set for writes without an idempotency key. Such a request is not retried once a server may have executed it.
  bool at_most_once = false;
};

struct Response {
  int status = 0;
  std::string body = {};
  std::string etag = {};
  std::optional<uint64_t> index = {};  // the header Raftly-Index: a log index that the cluster has reached
  uint64_t lease = 0;                  // the header Raftly-Lease
  std::optional<std::chrono::milliseconds> remaining = {};  // the header Raftly-Remaining-Ms
};

// Returns a text like "the server answered 412: …".
std::string Describe(const Response& answer);

class Endpoints {
 public:
  // `trust` holds certificate authorities for https endpoints, in addition to those of the operating system.
  // ClientOptions describes `first_contact_timeout`. New connections read `trust` again from `trust_file`, if given.
  Endpoints(std::vector<Endpoint> endpoints, TlsMaterial trust, std::string token,
            std::optional<Clock::duration> first_contact_timeout, std::string trust_file = {});
  ~Endpoints();

  // Retries the request until a server responds with success or a permanent HTTP error. Gives up at `deadline`, or
  // earlier if a retry would be unsafe or useless. After giving up, returns DeadlineExceeded if the request is a write
  // that may have been executed, and Unavailable otherwise.
  // `is_retry` says that an earlier call may already have executed the request.
  absl::StatusOr<Response> Send(const Request& request, Clock::time_point deadline, bool is_retry = false,
                                const std::stop_token& stop = {});
  // Like Send, but first appends a recent log index to the request's idempotency key, unless the key has one.
  // With that index, the cluster refuses an attempt that arrives after it has dropped the write's record. Returns the
  // response 410 only if the key had an index already.
  absl::StatusOr<Response> SendWrite(Request& request, Clock::time_point deadline);
  // Sends the request to one endpoint after another, until one responds. Tries each endpoint only once.
  absl::StatusOr<Response> TryEachOnce(const Request& request, Clock::duration timeout);
  // Sends the request to the endpoint at `index`, without retries. Returns Unavailable if there is no response.
  absl::StatusOr<Response> TryOnce(size_t index, const Request& request, Clock::duration timeout);

  // ---- For long-lived connections to a single endpoint ----

  size_t size() const;
  const Endpoint& at(size_t index) const;
  // Returns the index of the endpoint to try next, waiting if all are backing off after failures. Returns nullopt if
  // none becomes available before `deadline`, if `stop` is requested, or if the first-contact timeout has passed.
  std::optional<size_t> Next(Clock::time_point deadline, const std::stop_token& stop = {});
  // Creates a dedicated HTTP client for the endpoint at `index`, outside the connection pool.
  std::unique_ptr<httplib::Client> Connect(size_t index) const;
  Clock::duration ConnectTimeout() const;
  // How long to wait for one endpoint's response, if the call has to end at `deadline`. See Request::at_most_once.
  Clock::duration AttemptTimeout(Clock::time_point deadline, bool at_most_once = false) const;
  // Returns a text like "no answer from localhost:8001: connection refused".
  std::string Explain(size_t index, httplib::Error error) const;
  // Returns a text like "no answer from localhost:8001: …" for a response that does not come from Raftly.
  std::string ExplainForeign(size_t index, int status) const;
  // Records that some server has accepted a connection, which cancels the first-contact timeout.
  void ReportContact();
  void ReportSuccess(size_t index);
  void ReportFailure(size_t index, Clock::duration backoff = {});

 private:
  struct Connection;
  struct EndpointState;
  struct Attempt {
    enum class Verdict { kFinal, kNotDone, kUnknown, kUnsupported, kNotTrusted };
    Verdict verdict = Verdict::kNotDone;
    Response answer = {};
    Clock::duration backoff = {};
    std::string why = {};
  };

  // Connecting and sending over a slow link may take longer than `timeout`, until `deadline`.
  Attempt TryEndpoint(size_t index, const Request& request, Clock::duration timeout, Clock::time_point deadline = {},
                      const std::stop_token& stop = {});
  // Returns the index from the latest response that had one, or nullopt if that is too long ago.
  std::optional<uint64_t> RecentIndex() const;
  std::unique_ptr<httplib::Client> Acquire(size_t index);
  void Release(size_t index, std::unique_ptr<httplib::Client> client);

  // Reads the file of authorities again. Returns its previous contents if it is missing or invalid.
  TlsMaterial CurrentTrust() const;

  const std::string trust_file_;
  const std::string token_;
  Mutex& mutex_ = ForkSafeMutex();
  mutable TlsMaterial trust_ ABSL_GUARDED_BY(mutex_);
  // The client stops retrying at this time, unless it has reached a server before.
  Clock::time_point first_contact_deadline_ ABSL_GUARDED_BY(mutex_);
  size_t preferred_ ABSL_GUARDED_BY(mutex_) = 0;
  std::optional<uint64_t> index_ ABSL_GUARDED_BY(mutex_);
  Clock::time_point index_expires_ ABSL_GUARDED_BY(mutex_);
  // The size of this vector and the addresses in it never change. `mutex_` guards each element's backoff state and idle
  // connections.
  std::vector<EndpointState> endpoints_;
};

}  // namespace raftly::client
