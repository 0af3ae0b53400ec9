// Calls an application's code, which may throw.
#pragma once

#include <exception>
#include <string>
#include <type_traits>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace raftly {

// The application's own code is dropped, because a node would take DataLoss, for example, as a reason for a repair.
inline constexpr char kUserCodePrefix[] = "in the application, ";
inline absl::Status UserCodeError(const std::string& what) { return absl::InternalError(kUserCodePrefix + what); }
inline bool IsUserCodeError(const absl::Status& status) { return absl::StartsWith(status.message(), kUserCodePrefix); }

// `function` returns absl::Status or nothing. If it fails or throws, returns a UserCodeError that names it.
template <class Function>
absl::Status CallUserCode(const char* name, Function&& function) {
  try {
    if constexpr (std::is_void_v<std::invoke_result_t<Function>>) {
      function();
      return absl::OkStatus();
    } else {
      const absl::Status status = function();
      return status.ok() ? status : UserCodeError(absl::StrCat(name, " failed: ", status.message()));
    }
  } catch (const std::exception& exception) {
    return UserCodeError(absl::StrCat(name, " threw an exception: ", exception.what()));
  } catch (...) {
    return UserCodeError(absl::StrCat(name, " threw an exception"));
  }
}

}  // namespace raftly
