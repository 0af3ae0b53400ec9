#include "tests/server/api/fuzz_client.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"

namespace raftly {
namespace {

// A server that sends nothing for this long is considered hung.
constexpr int kHangMs = 60'000;
constexpr std::string_view kEndOfHead = "\r\n\r\n";

int Connect(int port) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) return fd;  // the first send fails
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return fd;
}

// Sends as much as possible. The server may respond and close the connection before it has read everything.
void Send(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent <= 0) return;
    bytes.remove_prefix(static_cast<size_t>(sent));
  }
}

// Waits for data and appends it to `unread`. Returns 1 if data arrived, 0 if the server closed the connection, and -1
// after kHangMs without data.
int ReceiveMore(int fd, std::string& unread) {
  pollfd ready{fd, POLLIN, 0};
  if (poll(&ready, 1, kHangMs) <= 0) return -1;
  char buffer[65536];
  const ssize_t got = recv(fd, buffer, sizeof buffer, 0);
  if (got > 0) unread.append(buffer, static_cast<size_t>(got));
  return got > 0 ? 1 : 0;
}

FuzzAnswer InvalidAnswer(std::string text) { return {.error_text = std::move(text)}; }

FuzzAnswer ParseHead(const std::string& head) {
  FuzzAnswer answer;
  if (head.rfind("HTTP/1.1 ", 0) != 0 || head.size() < 13) return InvalidAnswer("no status line: " + Printable(head));
  answer.status = std::atoi(head.substr(9, 3).c_str());
  for (size_t line = head.find("\r\n"); line != std::string::npos;) {
    const size_t next = head.find("\r\n", line + 2);
    const std::string text = head.substr(line + 2, next == std::string::npos ? next : next - line - 2);
    const size_t colon = text.find(": ");
    if (colon == std::string::npos) return InvalidAnswer("invalid header: " + Printable(text));
    answer.headers.emplace_back(text.substr(0, colon), text.substr(colon + 2));
    line = next;
  }
  return answer;
}

std::string Check(const FuzzAnswer& answer, bool has_body) {
  static const std::set<int> possible = {200, 400, 403, 404, 405, 413, 414, 415, 417, 431, 501, 503, 505};
  if (!possible.contains(answer.status)) return absl::StrCat("status ", answer.status, ": ", Printable(answer.body));
  if (FindHeader(answer.headers, "Raftly-Node") != "node1") return "no Raftly-Node";
  if (answer.status == 503 && FindHeader(answer.headers, "Retry-After").empty()) return "503 without Retry-After";
  if (answer.status == 405 && FindHeader(answer.headers, "Allow").empty()) return "405 without Allow";
  const bool is_json = FindHeader(answer.headers, "Content-Type") == "application/json";
  // Compressed bodies cannot be checked.
  const bool encoded = !FindHeader(answer.headers, "Content-Encoding").empty();
  if (!has_body || encoded || (answer.status == 200 && !is_json)) return "";
  JsonDocument document(answer.body);
  const auto error = document.object().Find<std::string>("error");
  if (!document.ok()) return absl::StrCat("status ", answer.status, " without JSON: ", Printable(answer.body));
  return answer.status == 200 || (error && !error->empty()) ? "" : "no \"error\" field in " + Printable(answer.body);
}

// Removes the first response from `unread` and returns it. Returns status 0 if the response is not complete yet.
FuzzAnswer TakeAnswer(std::string& unread, bool has_body) {
  const size_t end = unread.find(kEndOfHead);
  if (end == std::string::npos) return {};
  FuzzAnswer answer = ParseHead(unread.substr(0, end));
  if (!answer.error_text.empty()) return answer;
  const size_t begin = end + kEndOfHead.size();
  if (answer.status == 100) {
    unread.erase(0, begin);
    return TakeAnswer(unread, has_body);
  }
  const std::string_view length = FindHeader(answer.headers, "Content-Length");
  const bool endless = FindHeader(answer.headers, "Content-Type") == "text/event-stream";
  if (length.empty() && has_body && !endless) return InvalidAnswer("no Content-Length: " + Printable(unread));
  const size_t size = has_body ? std::strtoul(std::string(length).c_str(), nullptr, 10) : 0;
  if (unread.size() < begin + size) return {};
  answer.body = unread.substr(begin, size);
  unread.erase(0, endless ? unread.size() : begin + size);
  answer.error_text = Check(answer, has_body && !endless);
  return answer;
}

}  // namespace

void FuzzClient::Open() {
  if (fd_ < 0) fd_ = Connect(port_);
}

void FuzzClient::Close() {
  if (fd_ >= 0) close(fd_);
  fd_ = -1;
}

FuzzAnswer FuzzClient::ReadAnswer(bool has_body) const {
  std::string unread;
  while (true) {
    FuzzAnswer answer = TakeAnswer(unread, has_body);
    if (answer.status != 0 || !answer.error_text.empty()) {
      // Extra bytes after a response are an error. Tolerate them if the server is closing the connection. It may have
      // rejected a malformed HEAD request without recognizing the method, and then sends a body that this client does
      // not expect.
      const bool last = FindHeader(answer.headers, "Connection") == "close";
      if (!unread.empty() && !last && answer.error_text.empty()) {
        answer.error_text = "unexpected bytes after the response: " + Printable(unread);
      }
      return answer;
    }
    const int more = ReceiveMore(fd_, unread);
    if (more < 0) return InvalidAnswer("the server hangs after " + Printable(unread));
    if (more == 0) return InvalidAnswer("the server closed the connection after " + Printable(unread));
  }
}

FuzzAnswer FuzzClient::HandleLocally(const FuzzRequest& request) {
  Open();
  Send(fd_, request.Bytes());
  FuzzAnswer answer = ReadAnswer(request.method != "HEAD");
  const bool endless = FindHeader(answer.headers, "Content-Type") == "text/event-stream";
  if (endless || FindHeader(answer.headers, "Connection") == "close" || !answer.error_text.empty()) Close();
  return answer;
}

std::string FuzzClient::SendAndClose(const std::string& bytes) const {
  const int fd = Connect(port_);
  Send(fd, bytes);
  shutdown(fd, SHUT_WR);
  std::string unread;
  int more;
  bool endless = false;
  while (!endless && (more = ReceiveMore(fd, unread)) > 0) {
    endless = unread.find("text/event-stream") != std::string::npos;
  }
  close(fd);
  if (more < 0) return "the server hangs after " + Printable(unread);
  // The fuzzed bytes may contain any number of requests, so check only the first response. Skip the check for a HEAD
  // request, because its response has no body.
  const size_t begin =
      std::min(bytes.find_first_not_of("\r\n"), bytes.size());  // the server skips empty lines before a request
  if (unread.empty() || endless || bytes.compare(begin, 4, "HEAD") == 0) return "";
  const FuzzAnswer answer = TakeAnswer(unread, true);
  if (answer.status == 0 && answer.error_text.empty()) return "incomplete response: " + Printable(unread);
  return answer.error_text;
}

}  // namespace raftly
