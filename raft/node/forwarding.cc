#include "raft/node/forwarding.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

// Approximate limit on the total size of the command results in one reply to a follower. It is well below 64 MiB, the
// largest message that a node accepts.
constexpr size_t kMaxAnswerBytes = size_t{32} << 20;

ForwardReply::Result ResultOf(absl::StatusOr<Applied> applied) {
  if (applied.ok()) return {.at = applied->at, .text = std::move(applied->result)};
  return {.code = static_cast<uint32_t>(applied.status().code()),
          .at = {},
          .text = std::string(applied.status().message()),
          .disk_full = IsDiskFull(applied.status()),
          .memory_full = IsMemoryFull(applied.status())};
}

}  // namespace

ForwardedCommands::ForwardedCommands(Term term, size_t count, ReplyFn reply)
    : remaining_(count), reply_(std::move(reply)) {
  answer_.term = term;
  answer_.results.resize(count);
}

void ForwardedCommands::Complete(size_t index, absl::StatusOr<Applied> applied) {
  RAFTLY_CHECK(remaining_ > 0, "a forwarded command was completed twice");
  ForwardReply::Result& result = answer_.results[index];
  result = ResultOf(std::move(applied));
  // Limit the size of the reply. Once it is full, each further command is reported as "outcome unknown", even if the
  // command was applied.
  if (bytes_.fetch_add(result.text.size()) > kMaxAnswerBytes) {
    result = {.code = static_cast<uint32_t>(absl::StatusCode::kUnavailable),
              .at = {},
              .text = "the results of the commands that were forwarded together are too large"};
  }
  if (--remaining_ == 0) reply_(Reply(std::move(answer_)));
}

ReplyFn ForwardActivity::Track(ReplyFn reply) {
  ++open_;
  return [this, reply = std::move(reply)](absl::StatusOr<Reply>&& answer) mutable {
    reply(std::move(answer));
    last_active_ = loop_.Now();
    --open_;
  };
}

absl::StatusOr<Applied> AppliedBy(const NodeId& leader, ForwardReply::Result result) {
  if (result.code == 0) return Applied{.at = result.at, .result = std::move(result.text), .by = leader};
  if (result.disk_full) return DiskFullError(result.text);
  if (result.memory_full) return MemoryFullError(result.text);
  return absl::Status(static_cast<absl::StatusCode>(result.code), absl::StrCat(leader, ": ", result.text));
}

absl::Status OutcomeWithoutReply(const NodeId& leader, const absl::Status& why) {
  if (absl::IsAborted(why) || IsPeerRejected(why)) return why;
  // NotFound means that the request was never sent. Return Aborted, which tells the client that a retry is safe.
  if (absl::IsNotFound(why)) return absl::AbortedError(why.message());
  return absl::UnavailableError(absl::StrCat("forwarded to ", leader, ": ", why.message()));
}

}  // namespace raftly
