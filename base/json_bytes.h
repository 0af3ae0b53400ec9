// JSON strings can hold only UTF-8. So a field NAME that may contain any bytes has the alternative NAME_base64.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/json.h"

namespace raftly {

// Appends "NAME":"…" if `bytes` is UTF-8, and otherwise "NAME_base64":"…".
void AppendBytesField(std::string& out, std::string_view name, std::string_view bytes);
// Reads either field, and returns nullopt if both are absent. Reports an error if both are present.
std::optional<std::string> FindBytes(const JsonObject& object, std::string_view name);
// The same for a required field.
std::string GetBytes(const JsonObject& object, std::string_view name);

}  // namespace raftly
