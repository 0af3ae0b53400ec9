#include "server/kv/store/outcome.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"

namespace raftly {

std::string EncodeOutcome(const WriteOutcome& outcome) {
  const char letter = kOutcomeLetters[static_cast<size_t>(outcome.kind)];
  return absl::StrCat(std::string(1, letter), outcome.version.value, ":", outcome.value);
}

absl::StatusOr<WriteOutcome> DecodeOutcome(std::string_view text, Index at) {
  if (text.empty()) return WriteOutcome{.kind = WriteOutcome::Kind::kDone, .version = at};
  const size_t kind = kOutcomeLetters.find(text.front());
  const size_t colon = text.find(':');
  if (kind == std::string_view::npos || colon == std::string_view::npos) {
    return absl::DataLossError("the state machine returned a malformed outcome");
  }
  const auto version = ParseNumber<uint64_t>(text.substr(1, colon - 1));
  if (!version) return absl::DataLossError("the state machine returned an outcome without a version");
  return WriteOutcome{.kind = static_cast<WriteOutcome::Kind>(kind),
                      .version = Index{*version},
                      .value = std::string(text.substr(colon + 1))};
}

}  // namespace raftly
