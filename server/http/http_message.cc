#include "server/http/http_message.h"

#include "absl/strings/match.h"
#include "base/json_writer.h"

namespace raftly {

std::string_view FindHeader(const HttpHeaders& headers, std::string_view name) {
  for (const auto& [key, value] : headers) {
    if (absl::EqualsIgnoreCase({key.data(), key.size()}, {name.data(), name.size()})) return value;
  }
  return {};
}

std::string_view HttpRequest::path() const {
  const std::string_view all = target;
  return all.substr(0, all.find('?'));
}

std::string_view HttpRequest::query() const {
  const size_t mark = target.find('?');
  return mark == std::string::npos ? std::string_view() : std::string_view(target).substr(mark + 1);
}

size_t HttpRequest::held_bytes() const {
  // Size of the two std::string objects for a header's name and value, without the memory that they allocate.
  constexpr size_t kBytesPerHeader = 64;
  size_t bytes = method.capacity() + target.capacity() + body.capacity();
  for (const auto& [name, value] : headers) bytes += name.capacity() + value.capacity();
  return bytes + headers.capacity() * kBytesPerHeader;
}

HttpResponse ErrorResponse(int status, std::string_view message) {
  HttpResponse response{.status = status};
  response.body = Dump({{"error", message}});
  if (status == 503) response.headers.emplace_back("Retry-After", "1");
  return response;
}

HttpResponse BadRequest(const absl::Status& status) { return ErrorResponse(400, std::string(status.message())); }

}  // namespace raftly
