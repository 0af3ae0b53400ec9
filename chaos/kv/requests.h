// Converts client operations to commands of the server, and the server's outcomes to responses in the client history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "chaos/checkers/violation.h"
#include "chaos/kv/history.h"
#include "server/kv/store/outcome.h"

namespace raftly {

// Encodes a write operation as a state machine command. Attaches `idempotency_key` and `index`, unless the key
// is empty.
std::string CommandOf(const Operation& operation, const std::string& idempotency_key, std::optional<Index> index = {});
// Copies the outcome, version and values of a response to `operation`. Returns DataLoss if the response is invalid.
absl::Status TakeAnswer(const WriteOutcome& answer, Operation& operation);
// Describes an encoded command in a few words, such as "delete k if @7".
std::string EncodedCommandText(std::string_view data);
// If the violation has an encoded command, replaces it with its description. For a put, also sets the key and the
// value.
Violation WithCommandText(Violation violation);

}  // namespace raftly
