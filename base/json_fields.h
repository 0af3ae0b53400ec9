// Builds a JSON object field by field.
//
//   JsonFields().Text("id", "node1").Number("term", 4).Close();  // {"id":"node1","term":4}
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"

namespace raftly {

class JsonFields {
 public:
  // Adds a field whose value is already encoded as JSON.
  JsonFields& Json(std::string_view name, std::string_view json) {
    if (out_.size() > 1) out_ += ',';
    AppendJsonString(out_, name);
    out_.append(":").append(json);
    return *this;
  }
  JsonFields& Text(std::string_view name, std::string_view text) { return Json(name, JsonString(text)); }
  JsonFields& Number(std::string_view name, const absl::AlphaNum& number) { return Json(name, absl::StrCat(number)); }
  JsonFields& Bool(std::string_view name, bool value) { return Json(name, value ? "true" : "false"); }
  // Adds an array. The function `to_json` encodes one element of `items`.
  template <class Items, class Encode>
  JsonFields& List(std::string_view name, const Items& items, Encode to_json) {
    std::string list = "[";
    for (const auto& item : items) absl::StrAppend(&list, list.size() > 1 ? "," : "", to_json(item));
    return Json(name, list + "]");
  }

  // Returns the finished JSON object. No field may be added afterwards.
  std::string Close() { return std::move(out_) + "}"; }

 private:
  std::string out_ = "{";
};

}  // namespace raftly
