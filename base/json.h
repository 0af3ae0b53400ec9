// Reads JSON documents and writes JSON strings.
//
//   JsonDocument document(request.body);
//   const JsonObject body = document.object();
//   const auto node = body.Get<std::string>("node");
//   const double jitter = body.Find<double>("jitter_ms").value_or(0);
//   if (!document.ok()) return document.status();  // field "node" is missing (line 1, column 1)
//
// Callers check for errors once, after reading: the document keeps the first error, and a value that cannot be read is
// empty, 0 or false.
//
// JsonDocument tolerates unknown fields, as a reader of another node's messages must. Read requests and files that
// users have written with StrictJsonDocument.
#pragma once

#include <concepts>
#include <cstddef>
#include <forward_list>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

namespace raftly {

// Appends `text` as a JSON string, including the quotes. Requires: `text` is valid UTF-8.
void AppendJsonString(std::string& out, std::string_view text);
std::string JsonString(std::string_view text);
// How many bytes to reserve for `text` as a JSON string, so that the usual number of escapes causes no copy.
inline size_t UsualJsonStringSize(std::string_view text) { return text.size() + text.size() / 4 + 2; }
// Returns a JSON array of strings. `Strings` is any container of strings.
template <class Strings>
std::string JsonStrings(const Strings& strings) {
  std::string out = "[";
  for (const auto& one : strings) {
    if (out.size() > 1) out.push_back(',');
    AppendJsonString(out, one);
  }
  return out + "]";
}

// Limits for the nesting depth and the number of values in a document.
inline constexpr size_t kMaxJsonDepth = 64;
inline constexpr size_t kMaxJsonValues = 200'000;

class JsonObject;

// A parsed document. Reports an error if an object contains the same field twice, or if the document is nested too
// deeply or has too many values.
class JsonDocument {
 public:
  // `text` must outlive the document, which refers to it.
  explicit JsonDocument(std::string_view text);
  // NOLINTNEXTLINE(bugprone-forwarding-reference-overload): the check does not know concepts.
  explicit JsonDocument(std::same_as<std::string> auto&& text) = delete;
  JsonDocument(const JsonDocument&) = delete;
  JsonDocument& operator=(const JsonDocument&) = delete;

  JsonObject object();
  std::vector<JsonObject> objects();  // reads a document whose top level is an array of objects

  bool ok() const { return status_.ok(); }
  // Returns the first error from parsing or reading the document. The code is InvalidArgument by default.
  const absl::Status& status() const { return status_; }

 private:
  friend class JsonObject;
  friend class StrictJsonDocument;
  class Builder;
  class FastReader;
  enum class Kind { kNull, kBool, kNumber, kString, kArray, kObject };
  struct Value {
    Kind kind = Kind::kNull;
    bool used = false;      // the caller has looked for this field; see RejectUnknownFields
    std::string_view name;  // the key of this value, if it is inside an object
    std::string_view text;  // contents of a string; numbers and booleans as written in the document
    size_t begin = 0;       // offset of the value in the document
    // 1 + the number of values nested in this one, at any depth. In values_, they directly follow this value.
    size_t size = 1;
  };

  template <class T>
  bool Read(Value& value, T& out);
  // Records the error message `what`, together with the location of `value` in the document. Always returns false.
  // To report a missing field, pass its name as `field` and the object that lacks it as `value`.
  bool Fail(const Value& value, std::string_view field, std::string_view what,
            absl::StatusCode code = absl::StatusCode::kInvalidArgument);
  // Reports the first field of `object` that the caller has not looked for.
  void RejectUnknownFields(const Value& object);
  std::string PositionOf(size_t offset) const;

  std::string_view text_;
  std::vector<Value> values_;
  std::forward_list<std::string> unescaped_;
  absl::Status status_;
  const Value* incomplete_ = nullptr;  // set if `status_` is about a field that this object lacks, or about all of it

  bool strict_ = false;
  // If `strict_`: each absent field that the caller has looked for, and the object that lacks it.
  std::vector<std::pair<const Value*, std::string>> absent_;
};

// A document in which nothing is ignored: every field must be read, and none may be null. A misnamed or unset condition
// is therefore an error, and not an absent condition.
//
//   StrictJsonDocument body(R"({"value":"a","leas":7})");
//   const auto value = body.object().Get<std::string>("value");
//   const auto lease = body.object().Find<uint64_t>("lease");
//   body.Finish();  // field "leas" is not expected here (line 1, column 21); the nearest valid field is "lease" …
class StrictJsonDocument : private JsonDocument {
 public:
  // `text` must outlive the document, which refers to it.
  explicit StrictJsonDocument(std::string_view text) : JsonDocument(text) { strict_ = true; }
  explicit StrictJsonDocument(std::same_as<std::string> auto&& text) = delete;

  using JsonDocument::object;
  using JsonDocument::objects;

  // Returns the first error from parsing or reading, or an error for a field at any depth that was not read. Call it
  // after reading. If an object lacks a field and has an unknown one, the unknown one is reported: it is often a typo.
  absl::Status Finish();
};

// A view of one object in a JsonDocument. The document must outlive the view. If the object was missing or invalid, the
// view behaves like an object without fields.
class JsonObject {
 public:
  JsonObject() = default;

  // Reads an optional field, and returns nullopt if it is absent or null. T is bool, int, int64_t, uint64_t, double,
  // std::string, std::string_view (refers to the document), JsonObject, or a std::vector of uint64_t, std::string or
  // JsonObject.
  template <class T>
  std::optional<T> Find(std::string_view name) const {
    Value* field = FindValue(name);
    T out{};
    if (field == nullptr || !document_->Read(*field, out)) return std::nullopt;
    return out;
  }
  // Reads a required field.
  template <class T>
  T Get(std::string_view name) const {
    std::optional<T> found = Find<T>(name);
    // A field of the wrong type is not reported as missing: Find() records the type error first, and the first error
    // wins.
    if (!found) Fail(name, "is missing");
    return std::move(found).value_or(T());
  }
  // Reads an optional field that has a default value.
  template <class T>
  T Get(std::string_view name, std::type_identity_t<T> default_value) const {
    return Find<T>(name).value_or(std::move(default_value));
  }
  // Reads a number and checks that it is in [low, high]. The field is required unless `default_value` is given.
  template <class T>
  T GetInRange(std::string_view name, T low, T high, std::optional<T> default_value = std::nullopt) const {
    const T number = default_value ? Find<T>(name).value_or(*default_value) : Get<T>(name);
    if (number >= low && number <= high) return number;
    Fail(name, absl::StrCat("must be from ", low, " to ", high));
    return low;
  }

  bool Has(std::string_view name) const { return FindValue(name) != nullptr; }
  bool HasList(std::string_view name) const;
  // Returns each field's name and value as text, in document order. Values that are arrays or objects become "".
  std::vector<std::pair<std::string_view, std::string_view>> fields() const;

  // Reports an invalid field, for example Fail("size", "must be positive"). An empty name means the whole object.
  void Fail(std::string_view name, std::string_view what) const;
  // Reports the given status, with its code and message, as an error in the named field. Ignores an OK status.
  void Fail(std::string_view name, const absl::Status& why) const;
  // Reports an error if the object contains a field that the caller has not tried to read. So call this last.
  void RejectUnknownFields() const;

 private:
  friend class JsonDocument;
  using Value = JsonDocument::Value;

  JsonObject(JsonDocument& document, Value& value) : document_(&document), value_(&value) {}
  Value* FindValue(std::string_view name) const;
  void Fail(std::string_view name, const std::string& text, absl::StatusCode code) const;

  JsonDocument* document_ = nullptr;
  Value* value_ = nullptr;
};

}  // namespace raftly
