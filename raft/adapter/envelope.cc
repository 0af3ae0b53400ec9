#include "raft/adapter/envelope.h"

#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "base/parse_number.h"

namespace raftly {
namespace {

constexpr std::string_view kMarker = "\xff\x52";
constexpr size_t kTermAt = kMarker.size(), kLimitAt = kTermAt + 8, kIdSizeAt = kLimitAt + 4, kIdAt = kIdSizeAt + 4;
constexpr size_t kMaxRequestIdBytes = 128;

}  // namespace

bool NeedsEnvelope(const Envelope& envelope) {
  return envelope.command.empty() || envelope.command.starts_with(kMarker) || !envelope.request_id.empty() ||
         envelope.only_in_term;
}

std::string EncodeEnvelope(const Envelope& envelope) {
  std::string entry(kMarker);
  PutBigEndian(entry, envelope.only_in_term.value);
  PutBigEndian(entry, envelope.remembered_requests);
  PutString(entry, envelope.request_id);
  return entry.append(envelope.command);
}

bool IsBrokenEnvelope(std::string_view entry) { return entry.starts_with(kMarker) && !DecodeEnvelope(entry); }

std::optional<Envelope> DecodeEnvelope(std::string_view entry) {
  if (!entry.starts_with(kMarker) || entry.size() < kIdAt) return std::nullopt;
  const size_t id_size = GetBigEndian<uint32_t>(entry, kIdSizeAt);
  if (id_size > entry.size() - kIdAt) return std::nullopt;
  return Envelope{.command = entry.substr(kIdAt + id_size),
                  .request_id = entry.substr(kIdAt, id_size),
                  .remembered_requests = GetBigEndian<uint32_t>(entry, kLimitAt),
                  .only_in_term = Term{GetBigEndian<uint64_t>(entry, kTermAt)}};
}

std::string EncodeResponse(CommandOutcome outcome, std::string_view result) {
  return std::string(1, static_cast<char>(outcome)).append(result);
}

absl::StatusOr<std::string> DecodeResponse(std::string response) {
  switch (response.empty() ? CommandOutcome{} : static_cast<CommandOutcome>(response.front())) {
    case CommandOutcome::kExecuted:
      return std::move(response.erase(0, 1));
    case CommandOutcome::kResultDropped:
      return absl::AlreadyExistsError("executed by an earlier attempt, but the cluster no longer stores its result");
    case CommandOutcome::kOtherTerm:
      return absl::AbortedError("not executed: the command was limited to another term");
    case CommandOutcome::kForgotten:
      return absl::OutOfRangeError(
          "the request id is too old: the cluster no longer knows whether an earlier attempt was executed");
  }
  return absl::InternalError("the leader sent an invalid result");
}

std::string MakeRequestId(Index committed, std::string_view unique) {
  return absl::StrCat(committed.value, "-", std::string(unique));
}

std::optional<Index> IndexOfRequestId(std::string_view id) {
  const size_t dash = id.find('-');
  if (dash == id.npos || id.size() > kMaxRequestIdBytes) return std::nullopt;
  const std::optional<uint64_t> index = ParseNumber<uint64_t>(id.substr(0, dash));
  return index ? std::optional(Index{*index}) : std::nullopt;
}

}  // namespace raftly
