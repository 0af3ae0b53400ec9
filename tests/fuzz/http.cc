// Fuzzes the parser of HTTP requests, with bytes that arrive in chunks of any size, and the parser of key-value
// requests.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/utf8.h"
#include "raftly/advanced/check.h"
#include "server/api/access/allowed_hosts.h"
#include "server/api/kv/kv_request.h"
#include "server/http/engine/request_reader.h"
#include "server/http/url.h"
#include "server/kv/store/command.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"

namespace raftly::fuzz {
namespace {

// Small limits, so that short inputs can exceed them.
constexpr RequestReader::Limits kLimits{.line_bytes = 256, .head_bytes = 512, .body_bytes = 512};
// The most memory that the parser may allocate. A header takes at least 3 bytes of input and adds about 100 bytes of
// overhead. Containers may allocate twice what they use.
constexpr size_t kMaxHeldBytes =
    2 * (kLimits.line_bytes + kLimits.head_bytes + kLimits.body_bytes + kLimits.head_bytes / 3 * 100);

struct ParsedRequests {
  std::vector<HttpRequest> requests;
  std::vector<bool> close_connection;
  RequestReader::State then = RequestReader::State::kEmpty;
};

ParsedRequests ParseRequests(std::string_view bytes, size_t chunk) {
  RequestReader reader(kLimits);
  ParsedRequests parsed;
  while (!bytes.empty() && parsed.then != RequestReader::State::kRejected) {
    std::string_view data = bytes.substr(0, chunk);
    const size_t before = data.size();
    parsed.then = reader.Read(data);
    bytes.remove_prefix(before - data.size());
    RAFTLY_CHECK(reader.held_bytes() <= kMaxHeldBytes, "the parser buffers more than the limits allow");
    if (parsed.then == RequestReader::State::kComplete) {
      parsed.close_connection.push_back(reader.close_connection());
      parsed.requests.push_back(std::move(reader.request()));
      reader.Reset();
    } else {
      RAFTLY_CHECK(data.empty() || parsed.then == RequestReader::State::kRejected,
                   "the parser stopped before the end of the data");
    }
  }
  if (parsed.then == RequestReader::State::kRejected) {
    RAFTLY_CHECK(reader.rejection().status >= 400 && *reader.rejection().why != '\0',
                 "a rejection has no error status or no reason");
  }
  return parsed;
}

bool SameRequest(const HttpRequest& a, const HttpRequest& b) {
  return a.method == b.method && a.target == b.target && a.headers == b.headers && a.body == b.body;
}

// Whether this header describes how the body is transferred. CheckRoundTrip replaces these headers by its own.
bool IsFraming(std::string_view name) {
  const absl::string_view header(name.data(), name.size());
  return absl::EqualsIgnoreCase(header, "Content-Length") || absl::EqualsIgnoreCase(header, "Transfer-Encoding") ||
         absl::EqualsIgnoreCase(header, "Expect");
}

// Serializes a parsed request, parses it again, and checks that the result is the same request.
void CheckRoundTrip(const HttpRequest& request) {
  HttpRequest plain = request;
  std::erase_if(plain.headers, [](const auto& header) { return IsFraming(header.first); });
  const bool has_host = std::any_of(plain.headers.begin(), plain.headers.end(),
                                    [](const auto& header) { return absl::EqualsIgnoreCase(header.first, "host"); });
  // The request is serialized as HTTP/1.1, which requires a Host header. An HTTP/1.0 original may not have one.
  if (!has_host) plain.headers.emplace_back("Host", "x");
  std::string bytes = plain.method + " " + plain.target + " HTTP/1.1\r\n";
  for (const auto& [name, value] : plain.headers) absl::StrAppend(&bytes, name, ":", value, "\r\n");
  if (!plain.body.empty()) {
    plain.headers.emplace_back("Content-Length", std::to_string(plain.body.size()));
    bytes += "Content-Length: " + std::to_string(plain.body.size()) + "\r\n";
  }
  bytes += "\r\n" + plain.body;
  RequestReader reader({});
  std::string_view data = bytes;
  const auto state = reader.Read(data);
  RAFTLY_CHECK(state == RequestReader::State::kComplete && data.empty(),
               "the simple form of a valid request is rejected");
  RAFTLY_CHECK(SameRequest(reader.request(), plain), "the simple form of a request is parsed differently");
}

void CheckUrl(const HttpRequest& request) {
  const std::string everything = request.target + request.body;
  const auto decoded = PercentDecode(PercentEncode(everything));
  RAFTLY_CHECK(decoded.ok() && *decoded == everything, "percent-decoding does not restore the encoded text");
  const auto parameter = QueryParameter(request.query(), "limit");
  RAFTLY_CHECK(parameter.ok() || IsUtf8(std::string(parameter.status().message())),
               "an error message is not valid UTF-8");
}

void CheckKvRequest(const HttpRequest& request) {
  if (!request.path().starts_with(kKeysPrefix) && request.path() != kTransactionPath) return;
  const auto kv_request = ParseKvRequest(request);
  if (!kv_request.ok()) {
    const HttpResponse answer = ToHttpResponse(kv_request.status());
    RAFTLY_CHECK(answer.status == 400 || answer.status == 413,
                 "an invalid key-value request must get status 400 or 413");
    RAFTLY_CHECK(IsUtf8(answer.body), "an error message is not valid UTF-8");
    return;
  }
  if (kv_request->is_read()) return;
  const Command command = DecodeCommand(kv_request->write.command);
  RAFTLY_CHECK(command.op != Command::Op::kNoOp, "an accepted write has no effect");
  const std::string_view path = request.path() == kTransactionPath ? "" : request.path().substr(sizeof kKeysPrefix - 1);
  RAFTLY_CHECK(command.key == *PercentDecode(path), "the command writes to a different key than the request");
  const std::string_view key = request.header("Idempotency-Key");
  RAFTLY_CHECK(command.idempotency_key == key.substr(0, key.find("@index=")),
               "the command has a different Idempotency-Key than the request");
  RAFTLY_CHECK(kv_request->write.command.size() <= kMaxCommandBytes, "the command exceeds the size limit");
}

const AllowedHosts& Hosts() {
  static const AllowedHosts hosts({"localhost:8001", "node1"}, {".cluster.local", "raftly.example.com"});
  return hosts;
}

}  // namespace

void FuzzHttp(std::string_view input) {
  Input bytes(input);
  const size_t chunk = 1 + bytes.Byte();
  const std::string_view stream = bytes.Rest();
  const ParsedRequests whole = ParseRequests(stream, stream.size());
  const ParsedRequests chunks = ParseRequests(stream, chunk);
  RAFTLY_CHECK(whole.requests.size() == chunks.requests.size() && whole.close_connection == chunks.close_connection &&
                   whole.then == chunks.then,
               "the parsed requests depend on the size of the chunks");
  for (size_t i = 0; i < whole.requests.size(); ++i) {
    const HttpRequest& request = whole.requests[i];
    RAFTLY_CHECK(SameRequest(request, chunks.requests[i]), "a parsed request depends on the size of the chunks");
    CheckRoundTrip(request);
    CheckUrl(request);
    CheckKvRequest(request);
    Hosts().AllowsHost(request.header("Host"));
    Hosts().AllowsOrigin(request.header("Origin"));
  }
}

std::vector<std::string> HttpSeeds() {
  const std::string host = "Host: localhost:8001\r\n";
  const auto put = [&](const std::string& headers, const std::string& body) {
    return "PUT /keys/a%20b HTTP/1.1\r\n" + host + headers + "Content-Length: " + std::to_string(body.size()) +
           "\r\n\r\n" + body;
  };
  return {
      " GET /keys/a?consistency=stale HTTP/1.1\r\n" + host + "\r\n",
      "\x07" + put("If-Match: \"7\"\r\nIdempotency-Key: k1@index=3\r\n", R"({"value":"v"})"),
      " " + put("If-None-Match: *\r\nOrigin: https://raftly.example.com\r\n", R"({"value":"\u00e4\n"})"),
      " POST /keys/n HTTP/1.1\r\n" + host +
          "Transfer-Encoding: chunked\r\n\r\n9;x=y\r\n{\"add\":-1\r\n1\r\n}\r\n0\r\nX: y\r\n\r\n",
      (" POST /api/txn HTTP/1.1\r\nHost: [::1]:80\r\nExpect: 100-continue\r\nContent-Length: 52\r\n\r\n"
       R"({"if":[{"key":"a","version":1}],"then":[{"op":"get","key":"a"}]})"),
      " \r\nDELETE http://node1:1/keys/a HTTP/1.0\r\nConnection: close\r\n\r\nOPTIONS * HTTP/1.1\r\nHost: x\r\n\r\n",
      "\xff" + put("", R"({"value":"1"})") + put("", R"({"value":"2"})") +
          "GET /api/log?limit=5&limit=%35 HTTP/1.1\r\n" + host + "\r\n",
  };
}

}  // namespace raftly::fuzz
