// Adds a request id or a term to a command, and tells the proposer why such a command was not executed.
//
//   entry    = command | ff 52  term:8  limit:4  id_size:4  id  command
//   response = result  | outcome:1  result
//
// The second form of a response answers the second form of an entry. Integers have the most significant byte first.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "raftly/types.h"

namespace raftly {

struct Envelope {
  std::string_view command;
  std::string_view request_id = {};  // empty if the command has none
  // How many request ids the cluster remembers. The log holds this number, because all nodes must use the same one.
  uint32_t remembered_requests = 0;
  Term only_in_term = {};
};

// Whether the command cannot be an entry by itself. An empty entry is a leader's no-op.
bool NeedsEnvelope(const Envelope& envelope);
std::string EncodeEnvelope(const Envelope& envelope);
// Whether `entry` begins like an envelope, but is none.
bool IsBrokenEnvelope(std::string_view entry);
// Returns nullopt if `entry` is a plain command or a broken envelope. The result points into `entry`.
std::optional<Envelope> DecodeEnvelope(std::string_view entry);

enum class CommandOutcome : char { kExecuted = 'E', kResultDropped = 'D', kOtherTerm = 'T', kForgotten = 'F' };
std::string EncodeResponse(CommandOutcome outcome, std::string_view result = {});
// Returns the result, AlreadyExists for kResultDropped, Aborted for kOtherTerm, or OutOfRange for kForgotten.
absl::StatusOr<std::string> DecodeResponse(std::string response);

// A request id begins with an index that was committed before its first attempt. So the cluster can tell that a request
// is newer than all those that it has forgotten.
std::string MakeRequestId(Index committed, std::string_view unique);
// Returns nullopt if `id` does not come from MakeRequestId.
std::optional<Index> IndexOfRequestId(std::string_view id);

}  // namespace raftly
