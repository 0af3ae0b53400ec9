#include "transport/grpc/grpc_errors.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace raftly {
namespace {

// gRPC tells the cause only in its text. The first match applies.
constexpr std::pair<const char*, const char*> kCauses[] = {
    {"connection refused", "connection refused"},
    {"no route to host", "no route to host"},
    {"network is unreachable", "network unreachable"},
    {"timed out", "connection timed out"},
    {"watchdog timeout", "connection timed out"},
    {"ping timeout", "connection timed out"},
    {"fd shutdown", "connection timed out"},
    {"socket closed", "connection closed"},
    {"connection reset", "connection closed"},
    {"broken pipe", "connection closed"},
    {"goaway", "connection closed"},
    {"cancelling all calls", "connection closed"},
    {"stream removed", "connection closed"},
    {"transport closed", "connection closed"},
    {"end of tcp stream", "connection closed"},
};

std::string CauseOf(const grpc::Status& status) {
  std::string text = status.error_message();
  if (status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED) return "no response before the timeout";
  if (status.error_code() != grpc::StatusCode::UNAVAILABLE && status.error_code() != grpc::StatusCode::UNKNOWN)
    return text;
  const std::string lower = absl::AsciiStrToLower(text);
  for (const auto& [phrase, cause] : kCauses) {
    if (absl::StrContains(lower, phrase)) return cause;
  }
  // What remains, such as an error of TLS, needs its details.
  const absl::string_view rest = absl::StripPrefix(text, "failed to connect to all addresses; last error: ");
  return std::string(absl::StripPrefix(absl::StripPrefix(rest, "UNKNOWN: "), "UNAVAILABLE: "));
}

}  // namespace

absl::Status FromGrpc(const std::string& peer, const grpc::Status& status) {
  // gRPC and Abseil use the same numbers for status codes.
  return {static_cast<absl::StatusCode>(status.error_code()), absl::StrCat(peer, ": ", CauseOf(status))};
}

}  // namespace raftly
