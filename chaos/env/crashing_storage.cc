#include "chaos/env/crashing_storage.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace raftly {

absl::Status CrashingStorage::Run(const std::string& method, uint32_t crash_permille,
                                  absl::FunctionRef<absl::Status()> call) {
  constexpr uint64_t kFirstGuess = 8;
  uint64_t& expected = plan_.changes_of_last_call.try_emplace(method, kFirstGuess).first->second;
  changes_ = 0;
  if (plan_.random.Chance(crash_permille)) crash_after_ = plan_.random.Below(expected + 2);
  absl::Status status = call();
  if (!crash_after_) {
    if (changes_ > 0) expected = changes_;
    return status;
  }
  crashed_ = true;
  return absl::AbortedError(absl::StrCat("the process crashes in ", method, ", after ", changes_, " changes to files"));
}

absl::Status CrashingStorage::Change(absl::FunctionRef<absl::Status()> change) {
  if (crashed_ || changes_ == crash_after_) return absl::InternalError("the process has crashed");
  ++changes_;
  return change();
}

}  // namespace raftly
