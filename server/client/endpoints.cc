#include "server/client/endpoints.h"

#include <httplib.h>
#include <poll.h>

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <random>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "server/client/cutoff.h"
#include "server/client/responses.h"
#include "server/http/client/connect_error.h"
#include "server/http/client/http_client.h"
#include "server/http/client/httplib_versions.h"
#include "server/http/client/sigpipe_blocker.h"
#include "server/http/server_url.h"

namespace raftly::client {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr milliseconds kMinAttemptTimeout{50};
constexpr seconds kConnectTimeout{3};
// A shorter connect timeout for clients that can fail over to another endpoint, or that have a first-contact timeout.
constexpr seconds kShortConnectTimeout{1};
constexpr milliseconds kInitialBackoff{25};
constexpr milliseconds kMaxBackoff{1'000};
constexpr int kMaxDoublings = 6;
constexpr seconds kMaxRetryAfter{3'600};
// How long to keep retrying after "501 Not Implemented". A cluster that has just started answers 501 until the leader
// has learned which features all members support.
constexpr seconds kUnsupportedRetryTimeout{2};
// Reuse a connection only if it has been idle for less than this, well below the server's default idle timeout. If
// the server closed the connection just as we sent a write, we could not tell whether the write was executed.
constexpr seconds kReuseWithin{20};
constexpr size_t kMaxIdle = 64;
constexpr char kIndexSeparator[] = "@index=";
// How long the index from a response is used for new writes. The cluster accepts it for at least 59 seconds, which
// leaves time for retries. An older index is safe too, but its refusal would leave the outcome of a retry unknown.
constexpr seconds kIndexLifetime{10};

httplib::Request ToHttplib(const Request& request, Clock::time_point end) {
  httplib::Request out;
  out.method = request.method;
  out.path = request.target;
  for (const auto& [name, value] : request.headers) out.headers.emplace(name, value);
  if (!request.idempotency_key.empty()) out.set_header("Idempotency-Key", request.idempotency_key);
  if (!request.body.empty())
    out.set_header("Content-Type", request.is_json ? "application/json" : "application/octet-stream");
  out.body = request.body;
  // Limit the time for the whole response. httplib's timeouts apply to each read separately, so a response that
  // trickles in could take much longer.
  DownloadProgressOf(out) = [end](uint64_t, uint64_t) { return Clock::now() < end; };
  return out;
}

// Whether this HTTP status says nothing about earlier attempts of the same write, which may have succeeded.
bool RejectsOnlyThisAttempt(int status) {
  return status == 401 || status == 403 || status == 408 || status == 410 || status == 507;
}

absl::Status CheckSendable(const Request& request) {
  if (std::max({request.target.size(), request.idempotency_key.size(), request.body.size()}) > kMaxRequestSize)
    return absl::InvalidArgumentError("the request is too long: the limit is 8 MiB");
  // httplib would omit such a header, and a retry would then execute the write again.
  if (std::ranges::any_of(request.idempotency_key, absl::ascii_iscntrl))
    return absl::InvalidArgumentError("the idempotency key contains a line break or another control character");
  return absl::OkStatus();
}

absl::Status NotDone(const std::string& why) { return absl::UnavailableError(why); }
absl::Status Unknown(const std::string& why) { return absl::DeadlineExceededError(why); }

// Whether bytes have arrived on an idle connection. They would be taken for the response to the next request.
bool HasUnreadInput(const httplib::Client& client) {
  pollfd socket{.fd = client.socket(), .events = POLLIN, .revents = 0};
  return poll(&socket, 1, 0) != 0;
}

}  // namespace

bool SleepUntil(Clock::time_point time, const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any never;
  std::unique_lock lock(mutex);
  never.wait_until(lock, stop, time, [] { return false; });
  return !stop.stop_requested();
}

Clock::duration RetryAfter(const httplib::Response& response) {
  uint32_t delay_seconds = 0;
  if (!absl::SimpleAtoi(response.get_header_value("Retry-After"), &delay_seconds)) return {};
  return std::min<Clock::duration>(seconds(delay_seconds), kMaxRetryAfter);
}

bool IsConnectError(httplib::Error error) {
  return error == httplib::Error::Connection || error == httplib::Error::ConnectionTimeout ||
         error == httplib::Error::BindIPAddress;
}

bool IsUntrustedCertificate(httplib::Error error) {
  return error == httplib::Error::SSLServerVerification || error == httplib::Error::SSLLoadingCerts;
}

absl::StatusOr<Endpoint> ParseEndpoint(std::string_view text) {
  const auto stripped = absl::StripAsciiWhitespace({text.data(), text.size()});
  text = {stripped.data(), stripped.size()};
  if (text.find("://") == text.npos) {
    auto address = ParseAddress(text.substr(0, text.size() - text.ends_with('/')));
    if (!address.ok()) return address.status();
    return Endpoint{.address = *std::move(address)};
  }
  const auto url = ParseServerUrl(text);
  if (!url.ok()) return url.status();
  if (url->path != "/") return absl::InvalidArgumentError("want http://host:port, without a path");
  return Endpoint{url->address, url->secure};
}

absl::Status CheckSafeForToken(const Endpoint& endpoint, const std::string& override_option) {
  if (endpoint.tls || StaysOnThisMachine(endpoint.address)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("the token would be sent unencrypted to ", ToString(endpoint.address),
                                                 ": use https://, or allow it with ", override_option));
}

std::string Describe(const Response& answer) {
  const std::string error = ParseErrorMessage(answer.body);
  return absl::StrCat("the server answered ", answer.status, error.empty() ? "" : ": ", error);
}

struct Endpoints::Connection {
  // A child process abandons the connections of its parent, because destroying one shuts it down for both processes.
  struct DeleteUnlessInherited {
    Origin origin;
    void operator()(httplib::Client* owned) const {
      if (!origin.inherited()) delete owned;
    }
  };

  bool inherited() const { return client.get_deleter().origin.inherited(); }

  std::unique_ptr<httplib::Client, DeleteUnlessInherited> client;
  Clock::time_point used;
};

struct Endpoints::EndpointState {
  Endpoint endpoint;
  int failures = 0;  // number of failed attempts since the last success
  Clock::time_point ready = {};
  std::vector<Connection> idle = {};
};

Endpoints::Endpoints(std::vector<Endpoint> endpoints, TlsMaterial trust, std::string token,
                     std::optional<Clock::duration> first_contact_timeout, std::string trust_file)
    : trust_file_(std::move(trust_file)),
      token_(std::move(token)),
      trust_(std::move(trust)),
      first_contact_deadline_(first_contact_timeout ? Clock::now() + *first_contact_timeout
                                                    : Clock::time_point::max()) {
  for (Endpoint& endpoint : endpoints) endpoints_.push_back({.endpoint = std::move(endpoint)});
}

Endpoints::~Endpoints() = default;

size_t Endpoints::size() const { return endpoints_.size(); }
const Endpoint& Endpoints::at(size_t index) const { return endpoints_[index].endpoint; }

absl::StatusOr<Response> Endpoints::Send(const Request& request, Clock::time_point deadline, bool is_retry,
                                         const std::stop_token& stop) {
  using Verdict = Attempt::Verdict;
  if (absl::Status status = CheckSendable(request); !status.ok()) return status;
  const Clock::time_point begin = Clock::now();
  const bool read = request.idempotency_key.empty() && !request.at_most_once;
  bool unknown = is_retry;  // whether a server may have executed the request in an earlier attempt
  std::set<size_t> distrusted;
  std::string why = "every endpoint is in back-off until after the deadline";
  std::string answered;  // a server's latest answer, which says more than the silence of another server
  std::string doubt;     // why the latest attempt that may have been executed has failed
  while (const auto index = Next(deadline, stop)) {
    Attempt attempt = TryEndpoint(*index, request, AttemptTimeout(deadline, request.at_most_once), deadline, stop);
    why = std::move(attempt.why);
    if (attempt.answer.status != 0) answered = why;
    switch (attempt.verdict) {
      case Verdict::kFinal:
        ReportSuccess(*index);
        if (is_retry && attempt.answer.status == 410) return std::move(attempt.answer);
        if (unknown && RejectsOnlyThisAttempt(attempt.answer.status)) return Unknown(why);
        // This 404 says nothing about a key or a lease. For example, a proxy has changed the path.
        if (IsUnknownPath(attempt.answer)) return absl::InvalidArgumentError(why);
        return std::move(attempt.answer);
      case Verdict::kNotDone:
        break;
      case Verdict::kUnknown:
        if (read) break;
        unknown = true;
        doubt = why;
        if (request.idempotency_key.empty()) return Unknown(why);
        break;
      case Verdict::kUnsupported:
        // Status 501 means "not executed", which may be untrue of an earlier attempt.
        if (!unknown && Clock::now() > begin + kUnsupportedRetryTimeout) return std::move(attempt.answer);
        break;
      case Verdict::kNotTrusted:
        distrusted.insert(*index);
        if (distrusted.size() == size()) return unknown ? Unknown(why) : NotDone(why);
        break;
    }
    ReportFailure(*index, attempt.backoff);
  }
  if (!answered.empty()) why = answered;
  if (!doubt.empty() && doubt != why) absl::StrAppend(&why, "; another attempt: ", doubt);
  return unknown ? Unknown(why) : NotDone(why);
}

absl::StatusOr<Response> Endpoints::SendWrite(Request& request, Clock::time_point deadline) {
  if (absl::Status status = CheckSendable(request); !status.ok()) return status;
  // A key with an index comes from the error of an earlier call, whose outcome stays unknown if this one fails.
  if (absl::StrContains(request.idempotency_key, kIndexSeparator)) return Send(request, deadline, /*is_retry=*/true);
  std::optional<uint64_t> index = RecentIndex();
  if (!index) {
    auto answer = Send({.target = "/api/index"}, deadline);
    if (!answer.ok() || answer->status != 200) return answer;
    if (!answer->index) return absl::InternalError("invalid response from the server: it has no header Raftly-Index");
    index = answer->index;
  }
  const std::string key = request.idempotency_key;
  for (bool repeated = false;; repeated = true) {
    request.idempotency_key = absl::StrCat(key, kIndexSeparator, *index);
    auto answer = Send(request, deadline);
    if (!answer.ok() || answer->status != 410) return answer;
    // The cluster has refused the index, for example because it was restored from a backup. No attempt was executed,
    // or Send would have reported an unknown outcome. So the write may begin again with the current index.
    if (repeated || !answer->index) return NotDone(Describe(*answer));
    index = answer->index;
  }
}

std::optional<uint64_t> Endpoints::RecentIndex() const {
  MutexLock lock(mutex_);
  return Clock::now() < index_expires_ ? index_ : std::nullopt;
}

absl::StatusOr<Response> Endpoints::TryEachOnce(const Request& request, Clock::duration timeout) {
  std::string why;
  for (size_t index = 0; index < size(); ++index) {
    Attempt attempt = TryEndpoint(index, request, timeout);
    if (attempt.answer.status != 0) return std::move(attempt.answer);
    why = std::move(attempt.why);
  }
  return NotDone(why);
}

absl::StatusOr<Response> Endpoints::TryOnce(size_t index, const Request& request, Clock::duration timeout) {
  Attempt attempt = TryEndpoint(index, request, timeout);
  if (attempt.answer.status == 0) return NotDone(attempt.why);
  return std::move(attempt.answer);
}

std::optional<size_t> Endpoints::Next(Clock::time_point deadline, const std::stop_token& stop) {
  for (bool waited = false;; waited = true) {
    const Clock::time_point now = Clock::now();
    if (now >= deadline || stop.stop_requested()) return std::nullopt;
    Clock::time_point ready;
    {
      MutexLock lock(mutex_);
      const bool all_failed = std::ranges::all_of(endpoints_, [](const auto& state) { return state.failures > 0; });
      // Make one last attempt when the first-contact timeout ends, because a server may have started meanwhile.
      if (all_failed && now >= first_contact_deadline_) return waited ? std::optional(preferred_) : std::nullopt;
      size_t best = preferred_;
      for (size_t i = 0; i < size(); ++i) {
        const size_t index = (preferred_ + i) % size();
        if (endpoints_[index].ready <= now) return index;
        if (endpoints_[index].ready < endpoints_[best].ready) best = index;
      }
      ready = std::min(endpoints_[best].ready, first_contact_deadline_);
    }
    if (ready >= deadline) return std::nullopt;
    SleepUntil(ready, stop);
  }
}

Clock::duration Endpoints::ConnectTimeout() const {
  MutexLock lock(mutex_);
  return size() > 1 || first_contact_deadline_ != Clock::time_point::max() ? kShortConnectTimeout : kConnectTimeout;
}

Clock::duration Endpoints::AttemptTimeout(Clock::time_point deadline, bool at_most_once) const {
  // Leave time for another endpoint if this one hangs. Of the default deadline, 60 % outlast the five seconds after
  // which a server says why it cannot serve a request.
  const Clock::duration remaining = deadline - Clock::now();
  const Clock::duration timeout = size() > 1 && !at_most_once ? remaining / 5 * 3 : remaining;
  return std::clamp<Clock::duration>(timeout, kMinAttemptTimeout, kMaxAttemptTimeout);
}

void Endpoints::ReportContact() {
  MutexLock lock(mutex_);
  first_contact_deadline_ = Clock::time_point::max();
}

void Endpoints::ReportSuccess(size_t index) {
  MutexLock lock(mutex_);
  endpoints_[index].failures = 0;
  endpoints_[index].ready = {};
}

void Endpoints::ReportFailure(size_t index, Clock::duration backoff) {
  MutexLock lock(mutex_);
  EndpointState& state = endpoints_[index];
  state.idle.clear();
  if (preferred_ == index) preferred_ = (index + 1) % size();
  const Clock::time_point now = Clock::now();
  // If the endpoint is already in backoff, do not count this failure. One outage can fail many concurrent requests, and
  // should double the backoff only once.
  if (state.ready > now) return;
  const auto full_backoff =
      std::min<Clock::duration>(kInitialBackoff * (1 << std::min(state.failures, kMaxDoublings)), kMaxBackoff);
  ++state.failures;
  std::random_device random;  // has no state that child processes would share
  const auto jitter = std::uniform_int_distribution<int64_t>(0, (full_backoff / 2).count())(random);
  state.ready = now + std::max(full_backoff / 2 + Clock::duration(jitter), backoff);
}

// ---- One attempt ---------------------------------------------------------------------------------------------------

Endpoints::Attempt Endpoints::TryEndpoint(size_t index, const Request& request, Clock::duration timeout,
                                          Clock::time_point deadline, const std::stop_token& stop) {
  using Verdict = Attempt::Verdict;
  const SigpipeBlocker no_sigpipe;
  auto client = Acquire(index);
  const Clock::duration connect = std::min<Clock::duration>(timeout, ConnectTimeout());
  SetConnectTimeout(*client, std::chrono::ceil<std::chrono::microseconds>(connect));
  client->set_read_timeout(std::chrono::ceil<std::chrono::microseconds>(timeout));
  client->set_write_timeout(std::chrono::ceil<std::chrono::microseconds>(timeout));
  const Clock::time_point end = Clock::now() + timeout;
  auto result = Cutoff(*client, std::max(end, deadline), stop).Check(SendOnce(*client, ToHttplib(request, end)));
  if (!IsConnectError(result.error())) ReportContact();
  if (!result) {
    const bool distrust = IsUntrustedCertificate(result.error());
    return {.verdict = distrust                           ? Verdict::kNotTrusted
                       : CertainlyNotSent(result.error()) ? Verdict::kNotDone
                                                          : Verdict::kUnknown,
            .why = Explain(index, result.error())};
  }
  if (!ComesFromRaftly(*result)) return {.verdict = Verdict::kUnknown, .why = ExplainForeign(index, result->status)};
  Release(index, std::move(client));
  Attempt attempt{.verdict = Verdict::kFinal,
                  .answer = {result->status, std::move(result->body), result->get_header_value("ETag")},
                  .backoff = RetryAfter(*result)};
  attempt.why = Describe(attempt.answer);
  const auto number = [&](const char* header) { return ParseNumber<uint64_t>(result->get_header_value(header)); };
  attempt.answer.lease = number("Raftly-Lease").value_or(0);
  if (const auto ms = number("Raftly-Remaining-Ms")) attempt.answer.remaining = milliseconds(*ms);
  if (const auto log_index = number("Raftly-Index")) {
    MutexLock lock(mutex_);
    index_ = attempt.answer.index = log_index;
    index_expires_ = Clock::now() + kIndexLifetime;
  }
  switch (attempt.answer.status) {
    case 429:
    case 503:
      attempt.verdict = Verdict::kNotDone;
      break;
    case 501:
      attempt.verdict = Verdict::kUnsupported;
      break;
    case 500:
    case 502:
    case 504:
      attempt.verdict = Verdict::kUnknown;
      break;
    default:
      break;
  }
  return attempt;
}

TlsMaterial Endpoints::CurrentTrust() const {
  absl::StatusOr<TlsMaterial> current;
  // A pipe cannot be read a second time.
  if (std::error_code error; std::filesystem::is_regular_file(trust_file_, error))
    current = ReadTlsFiles({.ca_certificates = {"ca", trust_file_}});
  MutexLock lock(mutex_);
  if (current.ok()) trust_ = *std::move(current);
  return trust_;
}

std::unique_ptr<httplib::Client> Endpoints::Connect(size_t index) const {
  const Endpoint& endpoint = at(index);
  const TlsMaterial trust = endpoint.tls ? CurrentTrust() : TlsMaterial();
  auto created = NewHttpClient(endpoint.address, endpoint.tls ? &trust : nullptr);
  // No error check is needed: NewHttpClient() fails only on invalid certificates, and `trust_` was already validated.
  auto client = *std::move(created);
  SetConnectTimeout(*client, std::chrono::ceil<std::chrono::microseconds>(ConnectTimeout()));
  client->set_keep_alive(true);
  client->set_tcp_nodelay(true);
  SendPathsAsTheyAre(*client);
  client->set_follow_location(false);
  if (!token_.empty()) client->set_bearer_token_auth(token_);
  return client;
}

// Returns the idle connection that was used last, or a new one if there is none that can be reused.
std::unique_ptr<httplib::Client> Endpoints::Acquire(size_t index) {
  std::unique_ptr<httplib::Client> client;
  {
    MutexLock lock(mutex_);
    std::vector<Connection>& idle = endpoints_[index].idle;
    const auto oldest = Clock::now() - kReuseWithin;
    std::erase_if(idle, [&](const Connection& one) { return one.used < oldest || one.inherited(); });
    if (!idle.empty()) {
      client.reset(idle.back().client.release());
      idle.pop_back();
    }
  }
  return client && !HasUnreadInput(*client) ? std::move(client) : Connect(index);
}

void Endpoints::Release(size_t index, std::unique_ptr<httplib::Client> client) {
  MutexLock lock(mutex_);
  std::vector<Connection>& idle = endpoints_[index].idle;
  if (idle.size() < kMaxIdle) idle.push_back({{client.release(), {}}, Clock::now()});
}

std::string Endpoints::Explain(size_t index, httplib::Error error) const {
  const Address& server = at(index).address;
  const auto why = [&]() -> std::string {
    if (const char* tls = TlsErrorMessage(error)) return tls;
    if (error == httplib::Error::ConnectionTimeout) return "connection timed out";
    if (IsConnectError(error)) return DescribeConnectError(server, kShortConnectTimeout);
    switch (error) {
      case httplib::Error::Read:
      case httplib::Error::Canceled:
        return "the server closed the connection or took too long";
      case httplib::Error::Write:
        return "the connection broke while the request was sent";
      default:
        return "the HTTP exchange failed: " + httplib::to_string(error);
    }
  }();
  return absl::StrCat("no answer from ", ToString(server), ": ", why);
}

std::string Endpoints::ExplainForeign(size_t index, int status) const {
  return absl::StrCat("no answer from ", ToString(at(index).address), ": ", DescribeForeignResponse(status));
}

}  // namespace raftly::client
