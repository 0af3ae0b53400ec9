#include "server/admin/flag_sources.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/unknown_name.h"
#include "transport/tls_files.h"

namespace raftly {
namespace {

// Parses a line such as "id = node1". `earlier` contains the flags of the previous lines.
absl::StatusOr<FlagValue> ParseConfigLine(absl::string_view line, const std::vector<FlagValue>& earlier,
                                          const KnownFlags& known) {
  const size_t equals = line.find('=');
  const std::string name(absl::StripAsciiWhitespace(line.substr(0, equals)));
  if (equals == line.npos || name.empty() || name.find_first_of(" \t") != name.npos) {
    return absl::InvalidArgumentError("the line must have the form name = value");
  }
  const auto flag = known.find(name);
  if (flag == known.end()) return absl::InvalidArgumentError(cli::UnknownName("flag", name, cli::NamesIn(known)));
  if (flag->second.command || name == "config") {
    return absl::InvalidArgumentError(absl::StrCat("flag -", name, " is not allowed in a configuration file"));
  }
  if (const auto first = std::ranges::find(earlier, name, &FlagValue::name); first != earlier.end()) {
    return absl::InvalidArgumentError(absl::StrCat("flag -", name, " is already set at ", first->origin));
  }
  const std::string value(absl::StripAsciiWhitespace(line.substr(equals + 1)));
  // Reject quotes and trailing comments, which would otherwise become part of a path without any warning.
  if (value.starts_with('"') || value.starts_with('\'') || line.find(" #") != line.npos ||
      line.find("\t#") != line.npos) {
    return absl::InvalidArgumentError("write the value without quotes, and put comments on their own lines");
  }
  return FlagValue{name, value};
}

absl::StatusOr<std::vector<FlagValue>> FlagsInFile(const FlagValue& config, const FlagSources& sources,
                                                   const KnownFlags& known) {
  const auto text = sources.read_file(config.value);
  if (!text.ok()) return WithOrigin(config.origin, text.status());
  std::vector<FlagValue> flags;
  int number = 0;
  for (absl::string_view line : absl::StrSplit(*text, '\n')) {
    const std::string origin = absl::StrCat(config.value, ":", ++number);
    line = absl::StripAsciiWhitespace(line);
    if (line.empty() || line.front() == '#') continue;
    const auto flag = ParseConfigLine(line, flags, known);
    if (!flag.ok()) return WithOrigin(origin, flag.status());
    flags.push_back({flag->name, flag->value, origin});
  }
  return flags;
}

// Returns the flags that are set by environment variables. Unknown RAFTLY_ variables are ignored, because Kubernetes
// defines variables such as RAFTLY_PORT for a Service named raftly.
std::vector<FlagValue> FlagsInEnvironment(const FlagSources& sources, const KnownFlags& known) {
  std::vector<FlagValue> flags;
  for (const auto& [name, syntax] : known) {
    const auto variable = sources.variables.find(VariableOf(name));
    if (syntax.command || variable == sources.variables.end() || variable->second.empty()) continue;
    flags.push_back({name, variable->second, variable->first});
  }
  return flags;
}

}  // namespace

absl::StatusOr<std::string> ReadConfigFile(const std::string& path) { return ReadTlsFile({"config", path}); }

std::map<std::string, std::string> EnvironmentVariables() {
  std::map<std::string, std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    variables.insert(std::pair<std::string, std::string>(absl::StrSplit(*entry, absl::MaxSplits('=', 1))));
  }
  return variables;
}

std::string VariableOf(const std::string& flag) {
  return "RAFTLY_" + absl::StrReplaceAll(absl::AsciiStrToUpper(flag), {{"-", "_"}});
}

absl::StatusOr<std::vector<FlagValue>> CollectFlags(const std::vector<FlagValue>& command_line,
                                                    const FlagSources& sources, const KnownFlags& known) {
  // Commands such as -recover ignore the environment. Otherwise RAFTLY_PEERS in a container would change their effect.
  const bool has_command = std::ranges::any_of(command_line, [&](auto& flag) { return known.at(flag.name).command; });
  std::vector<FlagValue> flags = has_command ? std::vector<FlagValue>() : FlagsInEnvironment(sources, known);
  flags.insert(flags.end(), command_line.begin(), command_line.end());
  const auto config = std::ranges::find(flags.rbegin(), flags.rend(), "config", &FlagValue::name);
  if (config == flags.rend() || config->value.empty()) return flags;
  auto all = FlagsInFile(*config, sources, known);
  if (all.ok()) all->insert(all->end(), flags.begin(), flags.end());
  return all;
}

absl::StatusOr<FlagValue> ReadFlag(const std::vector<std::string>& arguments, size_t& at, const KnownFlags& known) {
  const std::string& argument = arguments[at];
  if (argument.size() < 2 || argument[0] != '-' || argument == "--") {
    return absl::InvalidArgumentError(
        absl::StrCat("unexpected argument \"", argument, "\" (boolean flags need '=', as in -pre-vote=false)"));
  }
  const size_t dashes = argument[1] == '-' ? 2 : 1;
  const size_t equals = argument.find('=');
  const std::string name = argument.substr(dashes, equals - dashes);
  const auto flag = known.find(name);
  if (flag == known.end()) {
    return absl::InvalidArgumentError(cli::UnknownName("flag", argument, cli::NamesIn(known, "-")));
  }
  if (equals != std::string::npos) return FlagValue{name, argument.substr(equals + 1)};
  if (flag->second.boolean) return FlagValue{name, "true"};
  if (at + 1 == arguments.size()) return absl::InvalidArgumentError(absl::StrCat("flag -", name, " needs a value"));
  return FlagValue{name, arguments[++at]};
}

absl::Status WithOrigin(const std::string& origin, const absl::Status& error) {
  return absl::InvalidArgumentError(absl::StrCat(origin, origin.empty() ? "" : ": ", error.message()));
}

}  // namespace raftly
