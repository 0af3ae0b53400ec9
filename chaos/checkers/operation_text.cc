#include "chaos/checkers/operation_text.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "raft/adapter/envelope.h"

namespace raftly {

std::string Printable(std::string_view text) {
  static constexpr std::string_view kHex = "0123456789abcdef";
  std::string printable;
  for (const char byte : text) {
    const auto code = static_cast<unsigned char>(byte);
    if ((code >= 0x20 && code < 0x7f) || byte == '\n') {
      printable += byte;
    } else {
      printable.append("\\x").append(1, kHex[code >> 4]).append(1, kHex[code & 15]);
    }
  }
  return printable;
}

std::string RequestText(sim::AnyApplication& application, const sim::Request& request) {
  return Printable(application.DescribeRequest(request));
}

std::string CommandText(sim::AnyApplication& application, std::string_view entry) {
  const std::string_view command = DecodeEnvelope(entry).value_or(Envelope{entry}).command;
  return RequestText(application, sim::Request::Write(std::string(command)));
}

std::string ResponseText(sim::AnyApplication& application, const sim::Operation& operation) {
  const std::string text = Printable(application.DescribeResponse(operation.request, operation.response));
  return text.empty() ? "(empty)" : text;
}

std::string OperationText(sim::AnyApplication& application, const sim::Operation& operation) {
  const auto seconds = [](Time time) { return absl::StrFormat("%.6fs", time.time_since_epoch().count() / 1e9); };
  const std::string call = absl::StrCat("client ", operation.client, " ", RequestText(application, operation.request));
  if (operation.outcome != sim::Operation::Outcome::kOk)
    return absl::StrCat(call, " [", seconds(operation.invoked), ", ?]");
  return absl::StrCat(call, " -> ", ResponseText(application, operation), " [", seconds(operation.invoked), ", ",
                      seconds(operation.returned), "]");
}

}  // namespace raftly
