#include "server/app/config/flag_sources.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/net/tls_files.h"
#include "base/secrets.h"
#include "base/unknown_name.h"

extern char** environ;  // NOLINT(readability-redundant-declaration): no header of macOS declares it

namespace raftly {
namespace {

// Whether the flag selects an action other than serving. Such a command is allowed only on the command line.
bool IsCommand(const std::string& flag) {
  static const std::set<std::string> kCommands = {"health-check", "help",    "inspect", "new-cluster",
                                                  "new-token",    "recover", "version"};
  return kCommands.contains(flag);
}

// Parses a line such as "id = node1". `earlier` contains the flags of the previous lines.
absl::StatusOr<FlagValue> ParseConfigLine(absl::string_view line, const std::vector<FlagValue>& earlier,
                                          const FlagTable& known) {
  const size_t equals = line.find('=');
  const std::string name(absl::StripAsciiWhitespace(line.substr(0, equals)));
  if (equals == line.npos || name.empty() || name.find_first_of(" \t") != name.npos) {
    return absl::InvalidArgumentError("the line must have the form name = value");
  }
  if (!known.rows().contains(name))
    return absl::InvalidArgumentError(UnknownName("flag", WithoutSecrets(name), NamesIn(known.rows())));
  if (IsCommand(name) || name == "config") {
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
                                                   const FlagTable& known) {
  const auto text = sources.read_file(config.value);
  if (!text.ok()) return WithOrigin(config.origin, text.status());
  std::vector<FlagValue> flags;
  int number = 0;
  // A lone CR ends a line too. Otherwise the first comment of such a file would hide all of its flags.
  const std::string lines = absl::StrReplaceAll(*text, {{"\r\n", "\n"}, {"\r", "\n"}});
  for (absl::string_view line : absl::StrSplit(lines, '\n')) {
    const std::string origin = absl::StrCat(config.value, ":", ++number);
    line = absl::StripAsciiWhitespace(line);
    if (line.empty() || line.front() == '#') continue;
    const auto flag = ParseConfigLine(line, flags, known);
    if (!flag.ok()) return WithOrigin(origin, flag.status());
    flags.push_back({flag->name, flag->value, origin});
  }
  return flags;
}

// Whether Kubernetes defines this variable for a Service whose name begins with "raftly". Examples are
// RAFTLY_SERVICE_HOST, RAFTLY_PORT=tcp://10.0.0.1:8001 and RAFTLY_0_PORT_8001_TCP.
bool DescribesService(const std::string& variable, const std::string& value) {
  if (variable.ends_with("_SERVICE_HOST") || absl::StrContains(variable, "_SERVICE_PORT")) return true;
  if (variable.ends_with("_PORT") && absl::StrContains(value, "://")) return true;
  const size_t port = variable.rfind("_PORT_");
  return port != variable.npos && absl::ascii_isdigit(static_cast<unsigned char>(variable[port + strlen("_PORT_")]));
}

// Whether raftly-client, or the project's own scripts or tests, read this variable. The servers that they start inherit
// it.
bool BelongsToTools(const std::string& variable) {
  static const std::set<std::string> kVariables = {
      "RAFTLY_BASE",     "RAFTLY_BENCH_DIR",       "RAFTLY_BIN",  "RAFTLY_BIND",       "RAFTLY_BIN_DIR",
      "RAFTLY_CHROMIUM", "RAFTLY_DEFAULT_TIMINGS", "RAFTLY_DIST", "RAFTLY_PORTABLE",   "RAFTLY_REGENERATE",
      "RAFTLY_SEEDS",    "RAFTLY_SERVER",          "RAFTLY_SIM",  "RAFTLY_TEST_PORTS", "RAFTLY_VERSION",
      "RAFTLY_WERROR",   "RAFTLY_WITHOUT"};
  return kVariables.contains(variable) || variable.starts_with("RAFTLY_FUZZ_") ||
         variable.starts_with("RAFTLY_LOCK_") || variable.starts_with("RAFTLY_CLIENT_");
}

// Handles a variable that sets none of the flags `settings`. If its name resembles one of them, the operator probably
// relies on it, so it is an error. Other names may belong to other programs, and only cause a warning.
absl::Status CheckUnknownVariable(const std::string& variable, const std::string& value,
                                  const std::vector<std::string>& settings, std::vector<std::string>& warnings) {
  if (!absl::StartsWithIgnoreCase(variable, "RAFTLY")) return absl::OkStatus();
  if (DescribesService(variable, value) || BelongsToTools(variable)) return absl::OkStatus();
  const std::string name = variable.substr(strlen("RAFTLY"));
  const auto mentions = [letters = LettersOf(name)](const char* word) { return absl::StrContains(letters, word); };
  const bool means_tokens = (mentions("token") || mentions("auth")) && !mentions("join");
  const std::string nearest = means_tokens ? "tokens" : Nearest(name, settings);
  const bool protects = means_tokens || mentions("cert") || mentions("conf") || mentions("cafile");
  if (protects || SimilarityOf(name, nearest).first != Similarity::kNone) {
    return absl::InvalidArgumentError(
        absl::StrCat("unknown variable \"", variable, "\"; did you mean ", VariableOf(nearest), "?"));
  }
  warnings.push_back(absl::StrCat("variable ", variable, " sets no flag and is ignored"));
  return absl::OkStatus();
}

// Returns the flags that are set by environment variables.
absl::StatusOr<std::vector<FlagValue>> FlagsInEnvironment(const FlagSources& sources, const FlagTable& known,
                                                          std::vector<std::string>& warnings) {
  std::vector<std::string> settings;
  for (const auto& [name, flag] : known.rows()) {
    if (!IsCommand(name)) settings.push_back(name);
  }
  std::vector<FlagValue> flags;
  for (const auto& [variable, value] : sources.variables) {
    const auto flag = std::ranges::find(settings, variable, VariableOf);
    if (flag == settings.end()) {
      if (absl::Status status = CheckUnknownVariable(variable, value, settings, warnings); !status.ok()) return status;
    } else if (value.empty()) {
      // An unset variable in a script or template leaves the value empty. Ignoring it could leave the server open.
      return WithOrigin(variable, absl::InvalidArgumentError("the variable is empty: give it a value, or unset it"));
    } else {
      flags.push_back({*flag, value, variable});
    }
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
                                                    const FlagSources& sources, const FlagTable& known,
                                                    std::vector<std::string>& warnings) {
  // Commands such as -recover ignore the environment. Otherwise RAFTLY_PEERS in a container would change their effect.
  const bool has_command = std::ranges::any_of(command_line, IsCommand, &FlagValue::name);
  auto environment = FlagsInEnvironment(has_command ? FlagSources() : sources, known, warnings);
  if (!environment.ok()) return environment;
  std::vector<FlagValue> flags = *std::move(environment);
  if (std::ranges::count(command_line, "config", &FlagValue::name) > 1)
    return WithOrigin("flag -config", absl::InvalidArgumentError("the server reads only one file"));
  flags.insert(flags.end(), command_line.begin(), command_line.end());
  const auto config = std::ranges::find(flags.rbegin(), flags.rend(), "config", &FlagValue::name);
  if (config == flags.rend()) return flags;
  if (config->value.empty()) return WithOrigin("flag -config", absl::InvalidArgumentError("the file name is empty"));
  auto all = FlagsInFile(*config, sources, known);
  if (all.ok()) all->insert(all->end(), flags.begin(), flags.end());
  return all;
}

absl::Status WithOrigin(const std::string& origin, const absl::Status& error) {
  return absl::InvalidArgumentError(absl::StrCat(origin, origin.empty() ? "" : ": ", error.message()));
}

}  // namespace raftly
