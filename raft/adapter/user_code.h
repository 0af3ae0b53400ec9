// Calls an application's code, which may throw.
#pragma once

#include <exception>
#include <string>
#include <type_traits>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "raft/adapter/user_code_error.h"

namespace raftly {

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
