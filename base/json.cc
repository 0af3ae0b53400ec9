#include "base/json.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstring>
#include <nlohmann/json.hpp>
#include <set>
#include <type_traits>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/unknown_name.h"
#include "base/utf8.h"

namespace raftly {
namespace {

// The characters that have a short escape such as \n (RFC 8259, section 7). kEscaped[i] is written as a backslash
// followed by kLetters[i].
constexpr std::string_view kEscaped = "\"\\/\b\f\n\r\t";
constexpr std::string_view kLetters = "\"\\/bfnrt";

absl::string_view View(std::string_view text) { return {text.data(), text.size()}; }

bool IsSpace(char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }
bool NeedsEscape(char c) { return c == '"' || c == '\\' || static_cast<uint8_t>(c) < 0x20; }

// Returns the length of the longest prefix of `text` that needs no escaping. This is a hot path, because every value of
// the key-value store passes through it several times.
size_t PlainPrefix(std::string_view text) {
  const size_t plain =
      SkipBlocks(text, [](ByteBlock block) { return (block < 0x20) | (block == '"') | (block == '\\'); });
  const auto end = std::find_if(text.begin() + static_cast<ptrdiff_t>(plain), text.end(), NeedsEscape);
  return static_cast<size_t>(end - text.begin());
}

// From an escape on, this many bytes are converted with the tables below. Text with many escapes, such as JSON inside
// JSON, then needs no branch for each of them, and text with few soon returns to the faster PlainPrefix.
constexpr size_t kPieceBytes = 512;

// How each byte is written in a string.
struct Spelling {
  char text[7];
  uint8_t size;
};
constexpr auto kSpellings = [] {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::array<Spelling, 256> all{};
  for (size_t c = 0; c < all.size(); ++c) all[c] = {{static_cast<char>(c)}, 1};
  for (size_t c = 0; c < 0x20; ++c) all[c] = {{'\\', 'u', '0', '0', kHex[c / 16], kHex[c % 16]}, 6};
  for (size_t i = 0; i < kEscaped.size(); ++i) {
    if (kEscaped[i] != '/') all[static_cast<uint8_t>(kEscaped[i])] = {{'\\', kLetters[i]}, 2};
  }
  return all;
}();

// What each byte in a string stands for, without and with a backslash before it. 0 for the closing quote, for \u, and
// for invalid bytes.
constexpr auto kMeanings = [] {
  std::array<std::array<char, 2>, 256> all{};
  for (size_t c = 0x20; c < all.size(); ++c) all[c][0] = c == '"' ? '\0' : static_cast<char>(c);
  for (size_t i = 0; i < kEscaped.size(); ++i) all[static_cast<uint8_t>(kLetters[i])][1] = kEscaped[i];
  return all;
}();

// Requires: `text` has at most kPieceBytes.
void AppendEscaped(std::string& out, std::string_view text) {
  char piece[kPieceBytes * sizeof kSpellings[0]];
  char* end = piece;
  for (const char c : text) {
    const Spelling& spelling = kSpellings[static_cast<uint8_t>(c)];
    std::memcpy(end, &spelling, sizeof spelling);
    end += spelling.size;
  }
  out.append(piece, static_cast<size_t>(end - piece));
}

// Decodes up to kPieceBytes of a string, and returns how many it has read. Stops before all that kMeanings lacks.
size_t AppendUnescaped(std::string& out, std::string_view text) {
  char piece[kPieceBytes];
  size_t read = 0, size = 0, after_backslash = 0;
  for (const char c : text.substr(0, kPieceBytes)) {
    piece[size] = kMeanings[static_cast<uint8_t>(c)][after_backslash];
    if (piece[size] == '\0') break;
    after_backslash = static_cast<size_t>(c == '\\') & ~after_backslash;
    size += 1 - after_backslash;
    ++read;
  }
  out.append(piece, size);
  return read - after_backslash;
}

// Decodes the \u escape at the start of `text`, and returns its length. Returns 0 if there is none, or a surrogate.
size_t AppendCodePoint(std::string& out, std::string_view text) {
  constexpr size_t kLength = 6;
  uint16_t code = 0;
  if (text.size() < kLength || !text.starts_with("\\u")) return 0;
  if (std::from_chars(text.data() + 2, text.data() + kLength, code, 16).ptr != text.data() + kLength) return 0;
  if (code >= 0xD800 && code <= 0xDFFF) return 0;
  const auto continuation = [code](int shift) { return static_cast<char>(0x80 | (code >> shift & 0x3F)); };
  if (code < 0x80) {
    out.push_back(static_cast<char>(code));
  } else if (code < 0x800) {
    out.append({static_cast<char>(0xC0 | code >> 6), continuation(0)});
  } else {
    out.append({static_cast<char>(0xE0 | code >> 12), continuation(6), continuation(0)});
  }
  return kLength;
}

// Removes ".0" from the end of a number, so that 40.0 counts as an integer.
std::string_view WithoutZeroFraction(std::string_view number) {
  const size_t end = number.find_last_not_of('0');
  return end != number.npos && number[end] == '.' ? number.substr(0, end) : number;
}

// Extracts the reason, such as "unexpected end of input", from a JSON parser's error message. Leaves out the input that
// the message quotes, which may be secret or invalid.
std::string ReasonIn(std::string_view message) {
  if (message.starts_with("[json.exception.out_of_range")) return "a number is too large";
  message = message.substr(0, message.find("; last read"));
  const size_t begin = message.rfind(" - ");
  // Newer versions of the parser give no reason in this form for an empty text.
  return std::string(begin == message.npos ? "unexpected end of input" : message.substr(begin + 3));
}

// Says which fields an object may have instead of the field `unknown`.
std::string Advice(std::string_view unknown, const std::set<std::string>& valid) {
  if (valid.empty()) return "no field is valid";
  return absl::StrCat("the nearest valid field is \"", Nearest(unknown, valid), "\" (all: ", absl::StrJoin(valid, ", "),
                      ")");
}

}  // namespace

// ---- Writing -------------------------------------------------------------------------------------------------------

void AppendJsonString(std::string& out, std::string_view text) {
  out.push_back('"');
  while (true) {
    const size_t plain = PlainPrefix(text);
    out.append(text.substr(0, plain));
    if (plain == text.size()) break;
    const std::string_view piece = text.substr(plain, kPieceBytes);
    AppendEscaped(out, piece);
    text.remove_prefix(plain + piece.size());
  }
  out.push_back('"');
}

std::string JsonString(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 2);
  AppendJsonString(out, text);
  return out;
}

// ---- Parsing -------------------------------------------------------------------------------------------------------

// Builds the document from the events of nlohmann's parser, which reports errors without exceptions. It does not
// recurse, so a deeply nested document cannot overflow the stack.
class JsonDocument::Builder : public nlohmann::json_sax<nlohmann::json> {
 public:
  explicit Builder(JsonDocument& document)
      : document_(document), text_(document.text_), end_(text_.starts_with("\xEF\xBB\xBF") ? 3 : 0) {}

  bool null() override { return Add(Kind::kNull, TakeToken()); }
  bool boolean(bool) override { return Add(Kind::kBool, TakeToken()); }
  bool number_integer(int64_t) override { return Add(Kind::kNumber, TakeToken()); }
  bool number_unsigned(uint64_t) override { return Add(Kind::kNumber, TakeToken()); }
  bool number_float(double, const std::string&) override { return Add(Kind::kNumber, TakeToken()); }
  bool string(std::string& text) override { return Add(Kind::kString, TakeString(text)); }
  bool binary(nlohmann::json::binary_t&) override { return Fail("binary data"); }
  bool start_object(size_t) override { return Open(Kind::kObject); }
  bool start_array(size_t) override { return Open(Kind::kArray); }
  bool end_object() override { return Close(); }
  bool end_array() override { return Close(); }
  bool key(std::string& name) override {
    name_ = TakeString(name);
    return open_.back().names.insert(name_).second || Fail(absl::StrCat("field \"", View(name_), "\" is repeated"));
  }
  bool parse_error(size_t position, const std::string&, const nlohmann::json::exception& error) override {
    begin_ = std::min(std::max<size_t>(position, 1) - 1, text_.size());
    return Fail(ReasonIn(error.what()));
  }

 private:
  struct Container {
    size_t index;
    std::set<std::string_view> names = {};
  };

  // Returns the source text of the token that the parser has just read.
  std::string_view TakeToken() {
    begin_ = text_.find_first_not_of(" \t\r\n,:", end_);
    end_ = begin_ + 1;
    if (text_[begin_] == '"') {
      while (text_[end_] != '"') end_ += text_[end_] == '\\' ? 2 : 1;
      ++end_;
    } else if (std::string_view("[]{}").find(text_[begin_]) == std::string_view::npos) {
      end_ = std::min(text_.find_first_of(" \t\r\n,]}", end_), text_.size());
    }
    return text_.substr(begin_, end_ - begin_);
  }
  std::string_view TakeString(std::string& unescaped) {
    const std::string_view token = TakeToken();
    if (token.size() == unescaped.size() + 2) return token.substr(1, unescaped.size());
    return document_.unescaped_.emplace_front(std::move(unescaped));
  }
  bool Add(Kind kind, std::string_view text) {
    if (document_.values_.size() == kMaxJsonValues) return Fail(absl::StrCat("more than ", kMaxJsonValues, " values"));
    document_.values_.push_back({.kind = kind, .name = std::exchange(name_, {}), .text = text, .begin = begin_});
    return true;
  }
  bool Open(Kind kind) {
    TakeToken();
    if (open_.size() == kMaxJsonDepth) return Fail(absl::StrCat("more than ", kMaxJsonDepth, " levels"));
    open_.push_back({document_.values_.size()});
    return Add(kind, {});
  }
  bool Close() {
    TakeToken();
    document_.values_[open_.back().index].size = document_.values_.size() - open_.back().index;
    open_.pop_back();
    return true;
  }
  bool Fail(const std::string& why) {
    document_.status_ = absl::InvalidArgumentError(absl::StrCat("invalid JSON: ", why, document_.PositionOf(begin_)));
    return false;
  }

  JsonDocument& document_;
  const std::string_view text_;
  size_t begin_ = 0;  // offset of the current token in the document
  size_t end_;
  std::string_view name_;  // name of the field whose value comes next
  std::vector<Container> open_;
};

// A faster parser for documents of small objects, lists, strings, integers and booleans, as nearly all commands,
// requests and member lists are.
class JsonDocument::FastReader {
 public:
  explicit FastReader(JsonDocument& document) : document_(document), values_(document.values_), rest_(document.text_) {}

  // Parses the document. Returns false if it is invalid or too complex for this fast path, in which case the caller
  // falls back to the full parser.
  bool Run() {
    values_.reserve(kUsualValues);
    SkipSpaces();
    return ReadValue({}, /*depth=*/0) && rest_.empty();
  }

 private:
  static constexpr size_t kUsualValues = 8;
  static constexpr size_t kMaxFields = 16;  // of one object; the search for repeated fields is quadratic
  static constexpr size_t kMaxDigits = 20;

  // Reads a value and the spaces after it.
  bool ReadValue(std::string_view name, size_t depth) {
    Value& value = values_.emplace_back(Value{.name = name, .begin = document_.text_.size() - rest_.size()});
    if (Skip('{')) return Items(Kind::kObject, '}', depth + 1);
    if (Skip('[')) return Items(Kind::kArray, ']', depth + 1);
    if (rest_.starts_with('"')) {
      value.kind = Kind::kString;
      if (!String(value.text)) return false;
    } else if (Integer(value.text)) {
      value.kind = Kind::kNumber;
    } else {
      value.kind = Kind::kBool;
      if (!Word("true", value.text) && !Word("false", value.text)) return false;
    }
    SkipSpaces();
    return true;
  }
  // Reads the rest of the object or list that is the last element of `values_`.
  bool Items(Kind kind, char closing, size_t depth) {
    if (depth > kMaxJsonDepth) return false;
    const size_t container = values_.size() - 1;
    values_[container].kind = kind;
    for (size_t items = 0; !Skip(closing); ++items) {
      if (values_.size() == kMaxJsonValues || (items > 0 && !Skip(','))) return false;
      std::string_view name;
      if (kind == Kind::kObject && (items == kMaxFields || !String(name) || !Skip(':') || HasField(container, name)))
        return false;
      if (!ReadValue(name, depth)) return false;
    }
    values_[container].size = values_.size() - container;
    return true;
  }
  bool HasField(size_t object, std::string_view name) const {
    for (size_t field = object + 1; field < values_.size(); field += values_[field].size) {
      if (values_[field].name == name) return true;
    }
    return false;
  }

  bool Take(char c) {
    if (rest_.empty() || rest_.front() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void SkipSpaces() {
    while (!rest_.empty() && IsSpace(rest_.front())) rest_.remove_prefix(1);
  }
  bool Skip(char c) {
    SkipSpaces();
    if (!Take(c)) return false;
    SkipSpaces();
    return true;
  }
  std::string_view TakePlain() {
    const std::string_view plain = rest_.substr(0, PlainPrefix(rest_));
    rest_.remove_prefix(plain.size());
    return plain;
  }
  bool String(std::string_view& out) {
    if (!Take('"')) return false;
    out = TakePlain();
    if (rest_.starts_with('\\')) {
      const bool is_first = document_.unescaped_.empty();
      std::string& text = document_.unescaped_.emplace_front(out);
      if (is_first) text.reserve(out.size() + rest_.size());  // a large document usually has one large string
      while (rest_.starts_with('\\')) {
        const size_t read = rest_.starts_with("\\u") ? AppendCodePoint(text, rest_) : AppendUnescaped(text, rest_);
        if (read == 0) return false;
        rest_.remove_prefix(read);
        text.append(TakePlain());
      }
      out = text;
    }
    return Take('"') && IsUtf8(out);
  }
  bool Integer(std::string_view& out) {
    const size_t sign = rest_.starts_with('-') ? 1 : 0;
    size_t end = sign;
    while (end < rest_.size() && rest_[end] >= '0' && rest_[end] <= '9') ++end;
    if (end == sign || end > sign + kMaxDigits || (rest_[sign] == '0' && end > sign + 1)) return false;
    out = rest_.substr(0, end);
    rest_.remove_prefix(end);
    return true;
  }
  bool Word(std::string_view word, std::string_view& out) {
    if (!rest_.starts_with(word)) return false;
    out = rest_.substr(0, word.size());
    rest_.remove_prefix(word.size());
    return true;
  }

  JsonDocument& document_;
  std::vector<Value>& values_;
  std::string_view rest_;
};

JsonDocument::JsonDocument(std::string_view text) : text_(text) {
  if (FastReader(*this).Run()) return;
  values_.clear();
  Builder builder(*this);
  if (!nlohmann::json::sax_parse(text.begin(), text.end(), &builder)) values_.clear();
}

// ---- Reading -------------------------------------------------------------------------------------------------------

JsonObject JsonDocument::object() {
  JsonObject object;
  if (ok()) Read(values_.front(), object);
  return object;
}

std::vector<JsonObject> JsonDocument::objects() {
  std::vector<JsonObject> objects;
  if (ok()) Read(values_.front(), objects);
  return objects;
}

template <class T>
bool JsonDocument::Read(Value& value, T& out) {
  const auto is = [&](bool expected, const char* what) { return expected || Fail(value, {}, what); };
  if constexpr (std::is_same_v<T, JsonObject>) {
    if (!is(value.kind == Kind::kObject, " must be an object")) return false;
    out = JsonObject(*this, value);
  } else if constexpr (std::is_same_v<T, bool>) {
    if (!is(value.kind == Kind::kBool, " must be true or false")) return false;
    out = value.text == "true";
  } else if constexpr (std::is_same_v<T, double>) {
    return is(value.kind == Kind::kNumber && absl::SimpleAtod(View(value.text), &out), " must be a number");
  } else if constexpr (std::is_integral_v<T>) {
    return is(value.kind == Kind::kNumber && absl::SimpleAtoi(View(WithoutZeroFraction(value.text)), &out),
              std::is_signed_v<T> ? " must be an integer" : " must be an integer, 0 or more");
  } else if constexpr (std::is_constructible_v<T, std::string_view>) {
    if (!is(value.kind == Kind::kString, " must be a string")) return false;
    out = T(value.text);
  } else {
    if (!is(value.kind == Kind::kArray, " must be a list")) return false;
    for (Value* item = &value + 1; item < &value + value.size; item += item->size) {
      // An invalid array item still takes a slot in `out`, so that the indexes in `out` match those in the JSON array.
      Read(*item, out.emplace_back());
    }
  }
  return true;
}

template bool JsonDocument::Read(Value&, bool&);
template bool JsonDocument::Read(Value&, int&);
template bool JsonDocument::Read(Value&, int64_t&);
template bool JsonDocument::Read(Value&, uint64_t&);
template bool JsonDocument::Read(Value&, double&);
template bool JsonDocument::Read(Value&, std::string_view&);
template bool JsonDocument::Read(Value&, std::string&);
template bool JsonDocument::Read(Value&, JsonObject&);
template bool JsonDocument::Read(Value&, std::vector<uint64_t>&);
template bool JsonDocument::Read(Value&, std::vector<std::string>&);
template bool JsonDocument::Read(Value&, std::vector<JsonObject>&);

std::string JsonDocument::PositionOf(size_t offset) const {
  const std::string_view before = text_.substr(0, offset);
  return absl::StrCat(" (line ", 1 + std::count(before.begin(), before.end(), '\n'), ", column ",
                      before.size() - (before.rfind('\n') + 1) + 1, ")");
}

bool JsonDocument::Fail(const Value& value, std::string_view field, std::string_view what, absl::StatusCode code) {
  if (!ok()) return false;
  std::string path;
  const auto append = [&path](std::string_view name) { absl::StrAppend(&path, path.empty() ? "" : ".", View(name)); };
  for (const Value* at = values_.data(); at != &value;) {
    const Value* inner = at + 1;
    size_t index = 0;
    for (; inner + inner->size <= &value; inner += inner->size) ++index;
    at->kind == Kind::kArray ? absl::StrAppend(&path, "[", index, "]") : append(inner->name);
    at = inner;
  }
  if (!field.empty()) append(field);
  status_ = absl::Status(code, absl::StrCat(path.empty() ? "the document" : "field \"" + path + "\"", View(what),
                                            PositionOf(value.begin)));
  return false;
}

void JsonDocument::RejectUnknownFields(const Value& object) {
  const Value* const end = &object + object.size;
  const Value* unknown = &object + 1;
  while (unknown < end && unknown->used) unknown += unknown->size;
  if (unknown == end) return;
  if (strict_ && incomplete_ == &object) status_ = absl::OkStatus();
  if (!ok()) return;
  Fail(*unknown, {}, " is not expected here");
  if (!strict_) return;

  std::set<std::string> valid;
  for (const Value* field = &object + 1; field < end; field += field->size) {
    if (field->used) valid.emplace(field->name);
  }
  for (const auto& [owner, name] : absent_) {
    if (owner == &object) valid.insert(name);
  }
  status_ = absl::InvalidArgumentError(absl::StrCat(status_.message(), "; ", Advice(unknown->name, valid)));
}

absl::Status StrictJsonDocument::Finish() {
  for (const Value& value : values_) {
    if (value.kind == Kind::kObject) RejectUnknownFields(value);
  }
  return status_;
}

JsonObject::Value* JsonObject::FindValue(std::string_view name) const {
  if (value_ == nullptr) return nullptr;
  for (Value* field = value_ + 1; field < value_ + value_->size; field += field->size) {
    if (field->name != name) continue;
    field->used = true;
    return field->kind == JsonDocument::Kind::kNull && !document_->strict_ ? nullptr : field;
  }
  if (document_->strict_) document_->absent_.emplace_back(value_, name);
  return nullptr;
}

bool JsonObject::HasList(std::string_view name) const {
  const Value* field = FindValue(name);
  return field != nullptr && field->kind == JsonDocument::Kind::kArray;
}

std::vector<std::pair<std::string_view, std::string_view>> JsonObject::fields() const {
  std::vector<std::pair<std::string_view, std::string_view>> fields;
  if (value_ == nullptr) return fields;
  for (const Value* field = value_ + 1; field < value_ + value_->size; field += field->size) {
    fields.emplace_back(field->name, field->text);
  }
  return fields;
}

void JsonObject::Fail(std::string_view name, std::string_view what) const {
  Fail(name, absl::StrCat(" ", View(what)), absl::StatusCode::kInvalidArgument);
}

void JsonObject::Fail(std::string_view name, const absl::Status& why) const {
  if (!why.ok()) Fail(name, absl::StrCat(": ", why.message()), why.code());
}

void JsonObject::Fail(std::string_view name, const std::string& text, absl::StatusCode code) const {
  if (value_ == nullptr) return;
  const Value* field = name.empty() ? nullptr : FindValue(name);
  if (field == nullptr && document_->ok()) document_->incomplete_ = value_;
  field != nullptr ? document_->Fail(*field, {}, text, code) : document_->Fail(*value_, name, text, code);
}

void JsonObject::RejectUnknownFields() const {
  if (value_ != nullptr) document_->RejectUnknownFields(*value_);
}

}  // namespace raftly
