// Parses the command lines of all programs. A flag is written as -name or --name. Its value follows after '=', or as
// the next argument.
//
//   const FlagTable flags({{"seed", ValueFlag(SetNumber, options.seed)}, {"trace", SwitchFlag(options.trace)}});
//   const auto operands = flags.Parse({"--seed", "7", "file", "-trace"});  // returns {"file"}
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace raftly {

struct Flag {
  enum class Kind {
    kValue,    // needs a value
    kBoolean,  // has the value "true", unless another one follows after '='
    kSwitch,   // always has the value "true"
  };
  Kind kind = Kind::kValue;
  // Stores the value, or returns an error that names the flag. It is null if the program looks for the flag itself.
  std::function<absl::Status(const std::string& name, const std::string& value)> set = nullptr;
  const char* value_name = "value";  // completes the error "flag -ca needs a …"
  bool is_list = false;              // see ListFlag
};

// Returns a flag that calls `set(name, value, out, more...)`. In all these functions, `out` must outlive the flag.
template <class Set, class T, class... More>
Flag ValueFlag(Set set, T& out, More... more) {
  return {.set = [set, &out, more...](const std::string& name, const std::string& value) {
    return set(name, value, out, more...);
  }};
}
template <class Set, class T>
Flag BooleanFlag(Set set, T& out) {
  return {Flag::Kind::kBoolean, ValueFlag(set, out).set};
}
// Returns a flag whose value is a list. It must not be repeated, because the second list would replace the first.
template <class Set, class T>
Flag ListFlag(Set set, T& out) {
  return {.set = ValueFlag(set, out).set, .is_list = true};
}
// Returns a flag that sets `out` to `value`.
Flag SwitchFlag(bool& out, bool value = true);

// One assignment of a value to a flag.
struct FlagValue {
  std::string name;
  std::string value;
  std::string origin = {};  // "FILE:LINE" or the name of an environment variable; empty for the command line
};

struct FlagStyle {
  const char* dashes = "--";  // how error messages write a flag
  // After an unset shell variable, as in "-data-dir $DIR -chaos=false", the next flag must not become the value. So a
  // known flag is never taken as a value. If this is true, neither is any other word for which LooksLikeFlag() is true.
  bool strict_values = false;
};

// Returns the name in an argument such as "-id" or "--id=node1", or "" if it has no dash. "-h" stands for "-help".
std::string FlagNameIn(const std::string& argument);
// Whether `argument` begins with one or two dashes and a letter, unlike "-" and "-5".
bool LooksLikeFlag(const std::string& argument);

// The flags of one program. All errors are InvalidArgument, with a message of one line.
class FlagTable {
 public:
  using Rows = std::map<std::string, Flag>;  // by name, without dashes

  explicit FlagTable(Rows rows, FlagStyle style = {}) : rows_(std::move(rows)), style_(style) {}

  // Sets the flags in `arguments` from left to right, and returns the other arguments. Stops after -help.
  absl::StatusOr<std::vector<std::string>> Parse(const std::vector<std::string>& arguments) const;

  // Reads the flag at `arguments[at]` without setting it. If its value is the next argument, advances `at` to that
  // argument. The error for an unknown flag suggests the nearest known one.
  absl::StatusOr<FlagValue> Read(const std::vector<std::string>& arguments, size_t& at) const;
  // Requires: the table contains the flag.
  absl::Status Set(const FlagValue& flag) const;

  const Rows& rows() const { return rows_; }

 private:
  Rows rows_;
  FlagStyle style_;
};

}  // namespace raftly
