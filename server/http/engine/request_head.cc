#include "server/http/engine/request_head.h"

#include <algorithm>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

using OptionalError = std::optional<HttpError>;

constexpr size_t kMaxLengthDigits = 18;  // any number with 18 digits fits into size_t
constexpr size_t kUsualHeaders = 8;

constexpr bool IsDigit(char c) { return c >= '0' && c <= '9'; }
constexpr bool IsLetter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
constexpr bool IsControl(char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7F'; }

// A set of characters. It is a lookup table for speed, because every byte of a request's head is checked.
class Characters {
 public:
  template <class Predicate>
  constexpr explicit Characters(Predicate holds) {
    for (int c = 0; c < 256; ++c) holds_[c] = holds(static_cast<char>(c));
  }
  constexpr bool operator()(char c) const { return holds_[static_cast<unsigned char>(c)]; }

 private:
  bool holds_[256] = {};
};

constexpr Characters LettersDigitsAnd(std::string_view others) {
  return Characters([others](char c) { return IsLetter(c) || IsDigit(c) || others.find(c) != std::string_view::npos; });
}

constexpr Characters kToken = LettersDigitsAnd("!#$%&'*+-.^_`|~");
constexpr Characters kHost = LettersDigitsAnd("-._~%!$&'()*+,;=");
constexpr Characters kAddress = LettersDigitsAnd("-._~%!$&'()*+,;=:");
// The characters of a header value. Tabs and bytes from 0x80 up are allowed (RFC 9110, section 5.5).
constexpr Characters kValue([](char c) { return c == '\t' || !IsControl(c); });
// The characters allowed in the URL of a request. Non-ASCII bytes are accepted although the standard forbids them,
// because some clients do not percent-encode them. '#' is rejected, because a URL's "#fragment" must never be sent.
constexpr Characters kTarget([](char c) { return c != ' ' && c != '#' && !IsControl(c); });

template <class Predicate>
bool AllOf(std::string_view text, const Predicate& predicate) {
  return std::all_of(text.begin(), text.end(), predicate);
}

bool EqualsIgnoreCase(std::string_view a, std::string_view b) {
  return a.size() == b.size() && absl::EqualsIgnoreCase({a.data(), a.size()}, {b.data(), b.size()});
}

std::string_view Trim(std::string_view text) {
  const size_t begin = text.find_first_not_of(" \t");
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(" \t") - begin + 1);
}

// Whether `text` is valid in a Host header: a host name or IP address, with an optional port.
bool IsAuthority(std::string_view text) {
  size_t end = 0;
  if (!text.empty() && text.front() == '[') {
    end = text.find(']');
    if (end == std::string_view::npos || !AllOf(text.substr(1, end - 1), kAddress)) return false;
    ++end;
  } else {
    end = std::min(text.find(':'), text.size());
    if (!AllOf(text.substr(0, end), kHost)) return false;
  }
  return end == text.size() || (text[end] == ':' && AllOf(text.substr(end + 1), IsDigit));
}

OptionalError ParseVersion(std::string_view version, RequestHead& head) {
  const bool well_formed = version.size() == 8 && version.substr(0, 5) == "HTTP/" && IsDigit(version[5]) &&
                           version[6] == '.' && IsDigit(version[7]);
  if (!well_formed) return HttpError{400, "the request line is not METHOD TARGET HTTP/1.1"};
  if (version[5] != '1') return HttpError{505, "unsupported HTTP version, use HTTP/1.1"};
  head.http_1_0 = version[7] == '0';
  return std::nullopt;
}

// Returns the first header with this name, or null if there is none. Sets `count` to the number of such headers.
const std::string* FindAndCount(const HttpHeaders& headers, std::string_view name, size_t& count) {
  const std::string* found = nullptr;
  count = 0;
  for (const auto& [key, value] : headers) {
    if (EqualsIgnoreCase(key, name) && ++count == 1) found = &value;
  }
  return found;
}

// Calls `item` for each comma-separated value in all headers called `name`.
template <class Function>
void ForEachItem(const HttpHeaders& headers, std::string_view name, const Function& item) {
  for (const auto& [key, value] : headers) {
    if (!EqualsIgnoreCase(key, name)) continue;
    for (std::string_view rest = value; !rest.empty();) {
      const size_t comma = std::min(rest.find(','), rest.size());
      item(Trim(rest.substr(0, comma)));
      rest.remove_prefix(std::min(comma + 1, rest.size()));
    }
  }
}

// Handles a request line with a full URL, such as "GET http://host/path" (RFC 9112, section 3.2.2). Removes the scheme
// and host from the target, and stores that host in the Host header.
OptionalError TakeAbsoluteTarget(HttpRequest& request) {
  const size_t scheme = request.target.find("://");
  if (scheme == std::string::npos) return HttpError{400, "the request target is not a path"};
  const size_t begin = scheme + 3;
  const size_t end = std::min(request.target.find_first_of("/?", begin), request.target.size());
  const std::string authority = request.target.substr(begin, end - begin);
  const std::string_view name = std::string_view(request.target).substr(0, scheme);
  if ((!EqualsIgnoreCase(name, "http") && !EqualsIgnoreCase(name, "https")) || authority.empty() ||
      !IsAuthority(authority)) {
    return HttpError{400, "the request target is not a path"};
  }
  const std::string path = request.target.substr(end);
  request.target = path.empty() || path.front() != '/' ? absl::StrCat("/", path) : path;
  std::erase_if(request.headers, [](const auto& header) { return EqualsIgnoreCase(header.first, "Host"); });
  request.headers.emplace_back("Host", authority);
  return std::nullopt;
}

OptionalError CheckHost(RequestHead& head) {
  size_t hosts = 0;
  const std::string* host = FindAndCount(head.request.headers, "Host", hosts);
  if (hosts > 1) return HttpError{400, "more than one Host header"};
  if (hosts == 0 && !head.http_1_0) return HttpError{400, "the header Host is missing"};
  if (host != nullptr && !IsAuthority(*host)) return HttpError{400, "malformed Host header"};
  const std::string& target = head.request.target;
  if (target.front() == '/' || (target == "*" && head.request.method == "OPTIONS")) return std::nullopt;
  return TakeAbsoluteTarget(head.request);
}

// A second token could be the one with fewer permissions, so it must not be ignored.
OptionalError CheckAuthorization(const RequestHead& head) {
  size_t headers = 0;
  FindAndCount(head.request.headers, "Authorization", headers);
  if (headers > 1) return HttpError{400, "more than one Authorization header"};
  return std::nullopt;
}

OptionalError CheckTransferEncoding(RequestHead& head) {
  std::string_view final_coding;
  size_t codings = 0;
  ForEachItem(head.request.headers, "Transfer-Encoding", [&](std::string_view item) {
    final_coding = item;
    ++codings;
  });
  size_t headers = 0;
  FindAndCount(head.request.headers, "Transfer-Encoding", headers);
  if (headers == 0) return std::nullopt;
  // HTTP/1.0 does not define Transfer-Encoding. Reject it, because an HTTP/1.0 proxy and this server could disagree
  // about where the body ends (RFC 9112, section 6.1).
  if (head.http_1_0) return HttpError{400, "Transfer-Encoding is not allowed in HTTP/1.0"};
  if (headers > 1 || !EqualsIgnoreCase(final_coding, "chunked"))
    return HttpError{400, "the body's length is unknown, use a single Transfer-Encoding: chunked"};
  if (codings > 1) return HttpError{501, "unsupported Transfer-Encoding, use chunked"};
  head.chunked = true;
  return std::nullopt;
}

// Rejects a request if the length of its body is ambiguous (RFC 9112, section 6).
OptionalError CheckLength(RequestHead& head, size_t max_body_bytes) {
  size_t lengths = 0;
  const std::string* length = FindAndCount(head.request.headers, "Content-Length", lengths);
  if (length == nullptr) return std::nullopt;
  if (head.chunked || lengths > 1) return HttpError{400, "the request has more than one body length"};
  if (length->empty() || !AllOf(*length, IsDigit)) return HttpError{400, "malformed Content-Length"};
  if (length->size() > kMaxLengthDigits || std::stoull(*length) > max_body_bytes) {
    return HttpError{413, "the body is too large"};
  }
  head.length = std::stoull(*length);
  return std::nullopt;
}

OptionalError CheckContentEncoding(const RequestHead& head) {
  bool encoded = false;
  ForEachItem(head.request.headers, "Content-Encoding",
              [&](std::string_view item) { encoded |= !item.empty() && !EqualsIgnoreCase(item, "identity"); });
  if (!encoded || (!head.chunked && head.length == 0)) return std::nullopt;
  return HttpError{415, "unsupported Content-Encoding, send the body without one"};
}

OptionalError CheckExpect(RequestHead& head) {
  bool unknown = false;
  bool expects = false;
  ForEachItem(head.request.headers, "Expect",
              [&](std::string_view item) { (EqualsIgnoreCase(item, "100-continue") ? expects : unknown) = true; });
  if (head.http_1_0) return std::nullopt;  // RFC 9110, section 10.1.1: ignore the header Expect in HTTP/1.0
  if (unknown) return HttpError{417, "unsupported Expect header, use 100-continue"};
  head.expects_continue = expects && (head.chunked || head.length > 0);
  return std::nullopt;
}

}  // namespace

bool AcceptsGzip(const HttpHeaders& headers) {
  std::optional<bool> gzip;
  bool any = false;
  ForEachItem(headers, "Accept-Encoding", [&](std::string_view item) {
    const size_t weight = item.find(';');
    // The weight "q=0" forbids an encoding. A weight is nonzero if it contains a digit from 1 to 9.
    const bool allowed =
        weight == std::string_view::npos || item.find_first_of("123456789", weight) != std::string_view::npos;
    const std::string_view encoding = Trim(item.substr(0, weight));
    if (EqualsIgnoreCase(encoding, "gzip")) gzip = allowed;
    if (encoding == "*") any = allowed;
  });
  return gzip.value_or(any);
}

bool IsTokenChar(char c) { return kToken(c); }

bool IsFieldText(std::string_view text) { return AllOf(text, kValue); }

std::optional<HttpError> ParseRequestLine(std::string_view line, RequestHead& head) {
  constexpr HttpError kMalformed{400, "the request line is not METHOD TARGET HTTP/1.1"};
  const size_t first = line.find(' ');
  if (first == 0 || first == std::string_view::npos) return kMalformed;
  const size_t second = line.find(' ', first + 1);
  if (second == first + 1 || second == std::string_view::npos) return kMalformed;
  const std::string_view method = line.substr(0, first);
  const std::string_view target = line.substr(first + 1, second - first - 1);
  if (!AllOf(method, kToken)) return kMalformed;
  if (!AllOf(target, kTarget))
    return HttpError{400, "the request target contains a character that must be percent-encoded"};
  if (auto rejection = ParseVersion(line.substr(second + 1), head)) return rejection;
  head.request.method = method;
  head.request.target = target;
  head.request.headers.reserve(kUsualHeaders);
  return std::nullopt;
}

std::optional<HttpError> ParseFieldLine(std::string_view line, HttpHeaders& headers) {
  if (line.front() == ' ' || line.front() == '\t') return HttpError{400, "a header continues on a second line"};
  const size_t colon = line.find(':');
  // RFC 9112, section 5.1: reject a space before the colon, because attackers have used it to hide headers from
  // proxies.
  if (colon == 0 || colon == std::string_view::npos || !AllOf(line.substr(0, colon), kToken)) {
    return HttpError{400, "malformed header, want NAME: VALUE"};
  }
  const std::string_view value = Trim(line.substr(colon + 1));
  if (!IsFieldText(value)) return HttpError{400, "a header contains a control character"};
  headers.emplace_back(line.substr(0, colon), value);
  return std::nullopt;
}

std::optional<HttpError> ValidateHeaders(RequestHead& head, size_t max_body_bytes) {
  head.close_connection = head.http_1_0;
  ForEachItem(head.request.headers, "Connection",
              [&](std::string_view item) { head.close_connection |= EqualsIgnoreCase(item, "close"); });
  if (auto rejection = CheckHost(head)) return rejection;
  if (auto rejection = CheckAuthorization(head)) return rejection;
  if (auto rejection = CheckTransferEncoding(head)) return rejection;
  if (auto rejection = CheckLength(head, max_body_bytes)) return rejection;
  if (auto rejection = CheckContentEncoding(head)) return rejection;
  return CheckExpect(head);
}

}  // namespace raftly
