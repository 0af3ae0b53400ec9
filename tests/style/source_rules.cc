#include "tests/style/source_rules.h"

#include <algorithm>
#include <array>
#include <map>
#include <regex>
#include <sstream>

namespace raftly::style {
namespace {

struct Layer {
  std::string_view prefix;
  int layer;
};

// Assigns each path prefix to an architectural layer. The longest matching prefix wins, so a program's main file can be
// in a higher layer than its folder.
constexpr std::array kLayers = {Layer{"raft/core/", 0},
                                Layer{"cli/", 1},
                                Layer{"raft/env/", 1},
                                Layer{"raft/json/", 1},
                                Layer{"base/os/", 1},
                                Layer{"raft/storage/", 1},
                                Layer{"raft/node/", 2},
                                Layer{"transport/", 3},
                                Layer{"server/http/", 4},
                                Layer{"server/kv/", 4},
                                Layer{"server/api/", 5},
                                Layer{"server/client/", 5},
                                Layer{"server/admin/", 6},
                                Layer{"chaos/", 4},
                                Layer{"scenarios/", 5},
                                Layer{"scenarios/main.cc", 6},
                                Layer{"lab/", 5},
                                Layer{"lab/cli/lab_main.cc", 6},
                                Layer{"lab/page", 6},
                                Layer{"lab/serve", 6},
                                Layer{"simulator/", 6},
                                Layer{"include/raftly/sim/any_application.h", 3},
                                Layer{"include/raftly/sim/application.h", 3},
                                Layer{"include/raftly/sim/model.h", 3},
                                Layer{"include/raftly/sim/operation.h", 3},
                                Layer{"include/raftly/sim/random.h", 3},
                                Layer{"bench/", 6},
                                Layer{"tests/", 6}};

// For each folder of the server: the folders and files of this project that it may include. See server/README.md.
const std::map<std::string_view, std::vector<std::string_view>>& ServerParts() {
  static const std::map<std::string_view, std::vector<std::string_view>> parts = {
      {"server/http/",
       {"server/http/", "cli/", "base/time.h", "raft/env/", "raft/json/", "base/os/", "base/net/listener.h",
        "base/net/tls_files.h"}},
      {"server/kv/", {"server/kv/", "raft/"}},
      {"server/client/", {"server/client/", "server/http/", "cli/", "raft/", "base/net/tls_files.h"}},
      {"server/api/", {"server/api/", "server/kv/", "server/http/", "raft/", "transport/"}},
      {"server/admin/", {"server/admin/", "server/api/", "server/kv/", "server/http/", "cli/", "raft/", "transport/"}},
  };
  return parts;
}

struct Ban {
  std::string_view folder;  // the ban applies to paths with this prefix; "" matches all files
  std::string_view word;    // a regular expression for whole words that code in this folder may not contain
  std::string_view why;
  std::vector<std::string_view> except = {};
  // Whether the word is also banned in include lines.
  bool in_includes = false;
};

// Matches identifiers that contain a Raft term as a word: vote, last_vote_, kVote and OnVoteGranted, but not devote.
constexpr std::string_view kProtocolWord =
    R"re(([A-Za-z0-9]*_)?([Vv]ote|[Cc]ommit|[Tt]erm|[Ll]eader|[Ff]ollower|[Qq]uorum|[Cc]andidate)(s|d|ed|r|rs)?(_\w*)?|\w*[a-z](Vote|Commit|Term|Leader|Follower|Quorum|Candidate)(s|d|ed)?([A-Z_]\w*)?|k?(Vote|Commit|Term|Leader|Follower|Quorum|Candidate)[A-Z]\w*)re";

const std::vector<Ban>& Bans() {
  static const std::vector<Ban> bans = {
      {"", R"(sleep_for|sleep_until|usleep|nanosleep|SleepFor)",
       "do not sleep; wait for an event or a timer of the event loop"},
      {"",
       R"((steady_clock|system_clock|high_resolution_clock)::now|SteadyNow|WallClockMs)",
       "code that also runs in virtual time must get the time from its event loop",
       {"raft/env/clock", "raft/env/thread_loop", "simulator/runner", "transport/grpc_", "server/", "tests/",
        "bench/"}},
      {"server/kv/", R"((steady_clock|system_clock|high_resolution_clock)::now|SteadyNow|WallClockMs)",
       "the key-value service must get the time from its event loop"},
      {"", R"(absl::Mutex|absl::MutexLock)",
       "use raftly::Mutex, because absl::Mutex causes false reports of ThreadSanitizer"},
      {"raft/core/",
       R"(std::(thread|jthread|mutex|atomic|condition_variable|random_device|rand|ofstream|ifstream|cout|cerr|cin)|absl|grpc)",
       "the core must not use threads, randomness, files or other libraries"},
      {"",
       R"(sizeof\((std::|absl::|[A-Z])[\w:]*\))",
       "the size of a class depends on the C++ library, but limits and traces must be the same on every platform",
       {"raft/storage/big_endian", "raft/storage/snapshot_format", "raft/json/utf8", "tests/"}},
      {"",
       R"(epoll_\w+|eventfd|accept4|dup3|pipe2|memfd_create|SOCK_CLOEXEC|SOCK_NONBLOCK|fsync|fdatasync|posix_fadvise|sync_file_range|pthread_setname_np|sigtimedwait|gettid|st_[acm]tim|POLLRDHUP)",
       "this call differs on macOS; use base/os/os.h",
       {"base/os/", "tests/", "bench/link/", "bench/load/"}},
      {"",
       R"(set_url_encode|set_path_encode|ssl_context)",
       "this differs between the versions of cpp-httplib; use server/http/client/httplib_versions.h",
       {"server/http/client/httplib_versions.h", "tests/style/"}},
      {"raft/env/", kProtocolWord, "raft/env must not depend on the Raft protocol"},
      {"raft/storage/", R"(std::(thread|jthread|mutex|condition_variable)|grpc|httplib)",
       "the storage layer must not use the network or threads"},
      {"raft/node/",
       R"(httplib|nlohmann|prometheus|protobuf|grpc|chaos)",
       "the node must not depend on a particular client or transport",
       {},
       true},
      {"transport/", R"(RaftCore|Role|role|HardState|kLeader|kFollower)",
       "transports only carry messages, and must not depend on Raft roles"},
      {"chaos/", R"(httplib|gtest|gmock)", "chaos/ must not use HTTP or a test framework", {}, true},
      {"scenarios/", R"(std::(thread|jthread))", "scenarios must use ClusterHarness instead of threads"},
      {"server/kv/", R"(httplib)", "the key-value service must not use HTTP", {}, true},
      {"server/api/", R"(Wal|RaftCore)", "HTTP handlers must use RaftNode instead of the core or the log"},
  };
  return bans;
}

bool StartsWith(std::string_view text, std::string_view prefix) { return text.substr(0, prefix.size()) == prefix; }

std::vector<std::string> LinesOf(std::string_view text) {
  std::vector<std::string> lines;
  std::istringstream stream{std::string(text)};
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

bool IsHeader(std::string_view path) { return path.size() > 2 && path.substr(path.size() - 2) == ".h"; }

// Returns the path in an include line, or nullopt for any other line.
std::optional<std::string> IncludedPath(const std::string& line) {
  static const std::regex include(R"re(^\s*#\s*include\s*[<"]([^>"]+)[>"])re");
  std::smatch match;
  if (!std::regex_search(line, match, include)) return std::nullopt;
  return match[1].str();
}

bool IsStandardHeader(std::string_view included) {
  return included.find('/') == std::string_view::npos && included.find('.') == std::string_view::npos;
}

// Returns why the file `path` may not include `included`, or an empty string if it may.
std::string BrokenInclude(std::string_view path, std::string_view included) {
  const std::optional<int> own = LayerOf(path);
  const std::optional<int> other = LayerOf(included);
  const std::string quoted = "includes " + std::string(included) + ": ";
  if (own && other && *other > *own) {
    return quoted + "layer " + std::to_string(*other) + " is above layer " + std::to_string(*own);
  }
  for (const auto& [folder, allowed] : ServerParts()) {
    const auto allows = [&](std::string_view prefix) { return StartsWith(included, prefix); };
    if (own && other && StartsWith(path, folder) && std::none_of(allowed.begin(), allowed.end(), allows)) {
      return quoted + std::string(folder) + " must not include it (see server/README.md)";
    }
  }
  if (StartsWith(path, "raft/core/") && !StartsWith(included, "raft/core/") && !IsStandardHeader(included)) {
    return quoted + "the core may include only the standard library";
  }
  if (StartsWith(path, "transport/") && StartsWith(included, "raft/node/"))
    return quoted + "transport/ must not depend on raft/node/";
  const bool knows_key_values =
      StartsWith(included, "server/") || (StartsWith(included, "chaos/") && !StartsWith(included, "chaos/sim/"));
  if (StartsWith(path, "chaos/sim/") && knows_key_values)
    return quoted + "the simulator must know applications only through include/raftly/sim/application.h";
  const bool generated = included.find(".pb.h") != std::string_view::npos;
  if (generated && !StartsWith(included, "google/") && !StartsWith(path, "transport/") &&
      !StartsWith(path, "tests/transport/")) {
    return quoted + "only transport/ may use protobuf messages";
  }
  return "";
}

// Whether the match at [begin, end) is a whole word, and not a part of a longer one. The match may begin or end with
// "::".
bool IsWholeWord(const std::string& line, size_t begin, size_t end) {
  const auto is_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; };
  return (begin == 0 || !is_word(line[begin - 1])) && (end >= line.size() || !is_word(line[end]));
}

std::optional<std::string> FindWord(const std::string& line, const std::regex& word) {
  for (auto it = std::sregex_iterator(line.begin(), line.end(), word); it != std::sregex_iterator(); ++it) {
    const auto begin = static_cast<size_t>(it->position());
    if (IsWholeWord(line, begin, begin + static_cast<size_t>(it->length()))) return it->str();
  }
  return std::nullopt;
}

void CheckIncludes(const Source& source, const std::vector<std::string>& lines, std::vector<Violation>& violations) {
  for (size_t i = 0; i < lines.size(); ++i) {
    const auto included = IncludedPath(lines[i]);
    if (!included) continue;
    const std::string broken = BrokenInclude(source.path, *included);
    if (!broken.empty()) violations.push_back({source.path, i + 1, broken});
  }
}

void CheckWords(const Source& source, const std::vector<std::string>& code, const std::vector<std::string>& lines,
                std::vector<Violation>& violations) {
  for (const Ban& ban : Bans()) {
    if (!StartsWith(source.path, ban.folder)) continue;
    if (std::any_of(ban.except.begin(), ban.except.end(),
                    [&](std::string_view prefix) { return StartsWith(source.path, prefix); })) {
      continue;
    }
    const std::regex word{std::string(ban.word)};
    for (size_t i = 0; i < code.size(); ++i) {
      const bool is_include = IncludedPath(lines[i]).has_value();
      if (is_include && !ban.in_includes) continue;
      const auto found = FindWord(is_include ? lines[i] : code[i], word);
      if (found) violations.push_back({source.path, i + 1, "'" + *found + "': " + std::string(ban.why)});
    }
  }
}

// Reports functions that are too long. Relies on clang-format, which puts the closing brace of a function at the
// beginning of a line, or after two spaces for a member function that is defined in its class.
void CheckFunctionLengths(const Source& source, const std::vector<std::string>& code,
                          std::vector<Violation>& violations) {
  static const std::regex opening(R"(^(  )?[A-Za-z~].*\{$)");
  static const std::regex type(R"(^\s*(template|namespace|class|struct|enum|union|extern|typedef|using)\b)");
  static const std::regex test(R"(^(TEST|TEST_F|TEST_P|TYPED_TEST)\()");
  for (size_t begin = 0; begin < code.size(); ++begin) {
    if (!std::regex_search(code[begin], opening) || std::regex_search(code[begin], type)) continue;
    if (code[begin].find('(') == std::string::npos && code[begin].find(')') == std::string::npos) continue;
    const std::string closing = std::string(code[begin].find_first_not_of(' '), ' ') + "}";
    size_t end = begin + 1;
    while (end < code.size() && code[end] != closing) ++end;
    const size_t limit = std::regex_search(code[begin], test) ? kMaxTestLines : kMaxFunctionLines;
    if (end < code.size() && end - begin + 1 > limit) {
      violations.push_back(
          {source.path, begin + 1,
           "the function has " + std::to_string(end - begin + 1) + " lines; the limit is " + std::to_string(limit)});
    }
    if (end < code.size()) begin = end;
  }
}

void CheckShape(const Source& source, std::vector<Violation>& violations) {
  if (IsHeader(source.path) && !StartsWith(source.text, "// ")) {
    violations.push_back({source.path, 1, "a header must begin with a comment that describes it"});
  }
  if (IsHeader(source.path) && source.text.find("#pragma once") == std::string::npos) {
    violations.push_back({source.path, 0, "a header must contain #pragma once"});
  }
}

}  // namespace

std::optional<int> LayerOf(std::string_view path) {
  const Layer* best = nullptr;
  for (const Layer& layer : kLayers) {
    if (StartsWith(path, layer.prefix) && (best == nullptr || layer.prefix.size() > best->prefix.size())) best = &layer;
  }
  if (best == nullptr) return std::nullopt;
  return best->layer;
}

std::string CodeOf(std::string_view text) {
  std::string code(text);
  enum class In { kCode, kLineComment, kBlockComment, kString, kCharacter, kRawString } in = In::kCode;
  std::string raw_end;
  const auto blank = [&](size_t i) {
    if (code[i] != '\n') code[i] = ' ';
  };
  for (size_t i = 0; i < text.size(); ++i) {
    const std::string_view rest = text.substr(i);
    switch (in) {
      case In::kCode:
        if (StartsWith(rest, "//") || StartsWith(rest, "/*")) {
          in = rest[1] == '/' ? In::kLineComment : In::kBlockComment;
          blank(i);
        } else if (rest[0] == '"' && i > 0 && text[i - 1] == 'R') {
          in = In::kRawString;
          raw_end = ")" + std::string(rest.substr(1, rest.find('(') - 1)) + "\"";
        } else if (rest[0] == '"') {
          in = In::kString;
        } else if (rest[0] == '\'' && (i == 0 || std::isalnum(static_cast<unsigned char>(text[i - 1])) == 0)) {
          // An apostrophe begins a character literal, unless it is a digit separator, as in 1'000'000.
          in = In::kCharacter;
        }
        break;
      case In::kLineComment:
        if (rest[0] == '\n') in = In::kCode;
        blank(i);
        break;
      case In::kBlockComment:
        blank(i);
        if (StartsWith(rest, "*/")) {
          blank(++i);
          in = In::kCode;
        }
        break;
      case In::kString:
      case In::kCharacter:
        if (rest[0] == '\\' && i + 1 < text.size()) {
          blank(i);
          blank(++i);
        } else if (rest[0] == (in == In::kString ? '"' : '\'')) {
          in = In::kCode;
        } else {
          blank(i);
        }
        break;
      case In::kRawString:
        if (StartsWith(rest, raw_end)) {
          for (const size_t end = i + raw_end.size() - 1; i < end; ++i) blank(i);
          in = In::kCode;
        } else {
          blank(i);
        }
        break;
    }
  }
  return code;
}

std::vector<Violation> Check(const Source& source) {
  std::vector<Violation> violations;
  const std::vector<std::string> lines = LinesOf(source.text);
  std::vector<std::string> code = LinesOf(CodeOf(source.text));
  code.resize(lines.size());
  CheckShape(source, violations);
  CheckIncludes(source, lines, violations);
  CheckWords(source, code, lines, violations);
  CheckFunctionLengths(source, code, violations);
  return violations;
}

}  // namespace raftly::style
