// Writes JSON with nlohmann::ordered_json. Keys and values of the store use AppendJsonString instead, which is faster
// and never alters them.
//
//   Dump({{"id", "node1"}, {"term", 4}});  // {"id":"node1","term":4}
#pragma once

#include <string>
#include <string_view>

#include "base/json.h"
#include "nlohmann/json.hpp"

namespace raftly {

using Json = nlohmann::ordered_json;

// Returns valid JSON, and never throws: bytes that are not UTF-8 become U+FFFD. Fields keep their order, and there are
// no spaces unless `indent` is set. Formats on disk depend on that.
std::string Dump(const Json& json, int indent = -1);

// Returns a number that is written without ".0" if it is whole.
Json JsonNumber(double number);

// Returns an array with `to_json(item)` for each item.
template <class Items, class Convert>
Json JsonArray(const Items& items, Convert to_json) {
  Json array = Json::array();
  for (const auto& item : items) array.push_back(to_json(item));
  return array;
}

// Joins the fields of two finished objects. Each is empty, or has no spaces around its fields.
std::string JoinObjects(std::string_view first, std::string_view second);
// Returns an object with one field, whose value is the finished JSON `value`.
std::string ObjectWith(std::string_view name, std::string_view value);

}  // namespace raftly
