#include "base/flags.h"

#include <algorithm>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/secrets.h"
#include "base/unknown_name.h"

namespace raftly {

Flag SwitchFlag(bool& out, bool value) {
  const auto set = [&out, value](const std::string&, const std::string&) {
    out = value;
    return absl::OkStatus();
  };
  return {Flag::Kind::kSwitch, set};
}

std::string FlagNameIn(const std::string& argument) {
  if (!argument.starts_with('-')) return {};
  const size_t dashes = argument.starts_with("--") ? 2 : 1;
  const std::string name = argument.substr(dashes, argument.find('=') - dashes);
  return name == "h" ? "help" : name;
}

bool LooksLikeFlag(const std::string& argument) {
  const std::string name = FlagNameIn(argument);
  return !name.empty() && absl::ascii_isalpha(static_cast<unsigned char>(name[0]));
}

absl::StatusOr<std::vector<std::string>> FlagTable::Parse(const std::vector<std::string>& arguments) const {
  std::vector<std::string> operands;
  for (size_t at = 0; at < arguments.size(); ++at) {
    if (!arguments[at].starts_with('-') || arguments[at] == "-") {
      operands.push_back(arguments[at]);
      continue;
    }
    const absl::StatusOr<FlagValue> flag = Read(arguments, at);
    if (!flag.ok()) return flag.status();
    if (absl::Status status = Set(*flag); !status.ok()) return status;
    if (flag->name == "help") break;
  }
  return operands;
}

absl::StatusOr<FlagValue> FlagTable::Read(const std::vector<std::string>& arguments, size_t& at) const {
  const std::string& argument = arguments[at];
  const auto row = rows_.find(FlagNameIn(argument));
  if (row == rows_.end()) {
    const std::string shown = WithoutSecrets(argument.substr(0, argument.find('=')));
    return absl::InvalidArgumentError(UnknownName("flag", shown, NamesIn(rows_, style_.dashes)));
  }
  const auto& [name, flag] = *row;
  if (flag.is_list && std::ranges::count(std::span(arguments.data(), at), name, FlagNameIn) > 0) {
    return absl::InvalidArgumentError(
        absl::StrCat("flag ", style_.dashes, name, " is repeated; give it once, with commas between the entries"));
  }
  if (const size_t equals = argument.find('='); equals != std::string::npos) {
    if (flag.kind != Flag::Kind::kSwitch) return FlagValue{name, argument.substr(equals + 1)};
    return absl::InvalidArgumentError(absl::StrCat(style_.dashes, name, " takes no value"));
  }
  if (flag.kind != Flag::Kind::kValue) return FlagValue{name, "true"};
  const auto is_flag = [this](const std::string& next) {
    return style_.strict_values ? LooksLikeFlag(next) : rows_.contains(FlagNameIn(next));
  };
  if (at + 1 == arguments.size() || is_flag(arguments[at + 1])) {
    return absl::InvalidArgumentError(absl::StrCat("flag ", style_.dashes, name, " needs a ", flag.value_name));
  }
  return FlagValue{name, arguments[++at]};
}

absl::Status FlagTable::Set(const FlagValue& flag) const {
  const auto& set = rows_.at(flag.name).set;
  return set ? set(flag.name, flag.value) : absl::OkStatus();
}

}  // namespace raftly
