// Builds a JSON object field by field. All JSON is written with this class, except for log commands and key-value
// responses, which are on the hot path, and the documents that the simulator builds with nlohmann::ordered_json.
//
//   JsonFields().Text("id", "node1").Number("term", 4).TextIfAny("error", "").Close();  // {"id":"node1","term":4}
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"

namespace raftly {

// Returns a JSON array. The function `to_json` encodes one element of `items`.
template <class Items, class Encode>
std::string JsonList(const Items& items, Encode to_json) {
  std::string list = "[";
  for (const auto& item : items) absl::StrAppend(&list, list.size() > 1 ? "," : "", to_json(item));
  return std::move(list) + "]";
}

// The fields appear in the order of the calls, without spaces. Formats on disk depend on that.
class JsonFields {
 public:
  // Adds a field whose value is already encoded as JSON, such as a nested object.
  JsonFields& Json(std::string_view name, std::string_view json) {
    if (out_.size() > 1) out_ += ',';
    AppendJsonString(out_, name);
    out_.append(":").append(json);
    return *this;
  }
  JsonFields& Text(std::string_view name, std::string_view text) {
    AppendJsonString(Json(name, "").out_, text);
    return *this;
  }
  JsonFields& Number(std::string_view name, const absl::AlphaNum& number) { return Json(name, absl::StrCat(number)); }
  JsonFields& Bool(std::string_view name, bool value) { return Json(name, value ? "true" : "false"); }
  // Adds an array. The function `to_json` encodes one element of `items`.
  template <class Items, class Encode>
  JsonFields& List(std::string_view name, const Items& items, Encode to_json) {
    return Json(name, JsonList(items, to_json));
  }
  // Adds an array of strings.
  template <class Strings>
  JsonFields& Texts(std::string_view name, const Strings& strings) {
    return Json(name, JsonStrings(strings));
  }

  // These functions add optional fields. They omit the field if its value is empty, 0 or false.
  JsonFields& TextIfAny(std::string_view name, std::string_view text) {
    return text.empty() ? *this : Text(name, text);
  }
  template <class Integer>
  JsonFields& NumberIfAny(std::string_view name, Integer number) {
    return number == 0 ? *this : Number(name, number);
  }
  JsonFields& BoolIfTrue(std::string_view name, bool value) { return value ? Bool(name, true) : *this; }

  // Adds all fields of `object`. Requires: `object` is empty, or is a JSON object without spaces around its fields.
  JsonFields& FieldsOf(std::string_view object) {
    if (object.size() <= 2) return *this;
    if (out_.size() > 1) out_ += ',';
    out_.append(object.substr(1, object.size() - 2));
    return *this;
  }

  // Returns the finished JSON object. No field may be added afterwards.
  std::string Close() { return std::move(out_) + "}"; }

 private:
  std::string out_ = "{";
};

}  // namespace raftly
