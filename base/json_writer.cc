#include "base/json_writer.h"

#include <cmath>
#include <cstdint>

namespace raftly {

std::string Dump(const Json& json, int indent) {
  return json.dump(indent, ' ', /*ensure_ascii=*/false, Json::error_handler_t::replace);
}

Json JsonNumber(double number) {
  const bool is_whole = std::abs(number) < 0x1p53 && number == std::trunc(number);
  return is_whole ? Json(static_cast<int64_t>(number)) : Json(number);
}

std::string JoinObjects(std::string_view first, std::string_view second) {
  const auto fields = [](std::string_view object) {
    return object.empty() ? object : object.substr(1, object.size() - 2);
  };
  const char* const comma = fields(first).empty() || fields(second).empty() ? "" : ",";
  return std::string("{").append(fields(first)).append(comma).append(fields(second)).append("}");
}

std::string ObjectWith(std::string_view name, std::string_view value) {
  return std::string("{").append(JsonString(name)).append(":").append(value).append("}");
}

}  // namespace raftly
