#include "tests/style/source_rules.h"

#include <algorithm>
#include <regex>
#include <sstream>

namespace raftly::style {
namespace {

// The folders with C++ files, from the lowest layer to the highest. A file may include only files of its own folder and
// of earlier ones. docs/architecture.md says what each folder holds.
// clang-format off
constexpr std::string_view kLayers[] = {
    "include/raftly", "include/raftly/advanced", "include/raftly/sim",
    "base/os", "base", "base/net",
    "raft/core", "raft/env", "raft/storage", "raft/storage/wal", "raft/adapter", "raft/state", "raft/membership",
    "raft/repair", "raft/node",
    "transport", "transport/grpc",
    "library/logging", "library",
    "server/http", "server/http/client", "server/http/engine", "server/kv/store", "server/kv",
    "server/api/access", "server/api/cluster", "server/api/kv", "server/api/events", "server/api/health",
    "server/api/chaos", "server/api", "server/app/config", "server/app/metrics", "server/app/offline/format_0",
    "server/app/offline", "server/app", "server/client",
    "chaos/env", "chaos/checkers", "chaos/sim", "chaos/trace", "chaos/story", "chaos/runner",
    "chaos/threads", "chaos/kv", "chaos/harness",
    "lab/adapter", "lab/run", "lab/course", "lab/cli", "lab/engine", "scenarios",
    "bench/link", "bench/load", "bench/etcd", "bench/library", "bench/soak", "bench",
    "examples", "tests"};
// clang-format on

// These public headers do not belong to the protocol core, although they lie beside its headers.
constexpr std::string_view kAdvancedHeadersOutsideCore[] = {"adapter.h", "raw_state_machine.h", "string_state.h",
                                                            "transport.h"};

// Parts that must not even include some lower layers. Both lists contain prefixes of paths.
struct Independence {
  std::vector<std::string_view> parts;
  std::vector<std::string_view> of;
  std::string_view why;
  std::vector<std::string_view> allowed = {};  // files in `of` that have nothing to do with the reason
};

const std::vector<Independence>& Independences() {
  static const std::vector<Independence> all = {
      {{"base/"},
       {"include/"},
       "base/ must not depend on Raft",
       {"include/raftly/time.h", "include/raftly/advanced/check.h"}},
      {{"transport/"},
       {"raft/storage/", "raft/adapter/", "raft/state/", "raft/membership/", "raft/repair/", "raft/node/"},
       "transports only carry messages"},
      {{"raft/", "transport/"}, {"include/raftly/node.h"}, "library/ implements raftly::Node on top of this part"},
      {{"raft/", "transport/", "library/", "server/"},
       {"include/raftly/sim/"},
       "production code must not depend on the simulator"},
      {{"server/http/"},
       {"include/", "raft/core/", "raft/storage/", "raft/adapter/", "raft/state/", "raft/membership/", "raft/repair/",
        "raft/node/", "transport/", "library/"},
       "the HTTP code must not depend on Raft",
       {"include/raftly/time.h", "include/raftly/advanced/check.h"}},
      {{"server/kv/", "server/client/"}, {"transport/"}, "this part must not depend on a transport"},
      {{"server/kv/"}, {"server/http/"}, "the key-value service must not use HTTP"},
      {{"raft/", "transport/", "library/", "server/kv/", "server/api/", "server/app/"},
       {"server/client/", "include/raftly/client.h"},
       "the server must not depend on its client"},
      {{"server/client/"},
       {"server/kv/", "server/api/", "server/app/"},
       "the client must not depend on the server",
       {"server/app/offline/format_0/detector.h"}},
      {{"chaos/env/", "chaos/checkers/", "chaos/sim/", "chaos/trace/", "chaos/story/", "chaos/runner/",
        "chaos/threads/"},
       {"server/", "include/raftly/client.h"},
       "the simulator must know applications only through raftly/sim/application.h"},
  };
  return all;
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
      {"",
       R"(sleep_for|sleep_until|usleep|nanosleep|SleepFor)",
       "do not sleep; wait for an event or a timer of the event loop",
       {"examples/sqlite/retry"}},
      {"",
       R"((steady_clock|system_clock|high_resolution_clock)::now|SteadyNow|WallClockMs)",
       "code that also runs in virtual time must get the time from its event loop",
       {"base/clock", "raft/env/thread_loop", "chaos/runner/runner", "transport/grpc/grpc_", "library/", "server/",
        "lab/adapter/child_process", "tests/", "bench/"}},
      {"server/kv/", R"((steady_clock|system_clock|high_resolution_clock)::now|SteadyNow|WallClockMs)",
       "the key-value service must get the time from its event loop"},
      {"raft/core/",
       R"(std::(thread|jthread|mutex|atomic|condition_variable|random_device|rand|ofstream|ifstream|cout|cerr|cin)|absl|grpc)",
       "the core must not use threads, randomness, files or other libraries"},
      {"",
       R"(sizeof\((std::|absl::|[A-Z])[\w:]*\))",
       "the size of a class depends on the C++ library, but limits and traces must be the same on every platform",
       {"base/big_endian", "raft/storage/snapshot_format", "base/utf8", "examples/sqlite/storage_vfs", "tests/"}},
      {"",
       R"(epoll_\w+|eventfd|accept4|dup3|pipe2|memfd_create|SOCK_CLOEXEC|SOCK_NONBLOCK|fsync|fdatasync|posix_fadvise|sync_file_range|pthread_setname_np|sigtimedwait|gettid|SYS_pidfd_open|kqueue|st_[acm]tim|POLLRDHUP)",
       "this call differs on macOS; use base/os/os.h",
       {"base/os/", "tests/", "bench/link/", "bench/load/"}},
      {"raft/env/", kProtocolWord, "raft/env must not depend on the Raft protocol"},
      {"raft/storage/", R"(std::(thread|jthread|mutex|condition_variable)|grpc|httplib)",
       "the storage layer must not use the network or threads"},
      {"raft/",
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

bool StartsWithAny(std::string_view text, const std::vector<std::string_view>& prefixes) {
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return StartsWith(text, prefix); });
}

std::vector<std::string> LinesOf(std::string_view text) {
  std::vector<std::string> lines;
  std::istringstream stream{std::string(text)};
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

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

// Whether the file belongs to the protocol core, which keeps its headers in include/.
bool IsCore(std::string_view path) {
  if (StartsWith(path, "raft/core/") || path == "include/raftly/time.h" || path == "include/raftly/types.h")
    return true;
  return StartsWith(path, "include/raftly/advanced/") &&
         std::ranges::count(kAdvancedHeadersOutsideCore, path.substr(path.rfind('/') + 1)) == 0;
}

// Returns why the file `path` may not include `included`, or an empty string if it may.
std::string BrokenInclude(std::string_view path, std::string_view included) {
  const std::string target = (StartsWith(included, "raftly/") ? "include/" : "") + std::string(included);
  const std::optional<size_t> own = LayerOf(path);
  const std::optional<size_t> other = LayerOf(target);
  const std::string quoted = "includes " + std::string(included) + ": ";
  if (own && other && *other > *own)
    return quoted + std::string(kLayers[*other]) + " is a higher layer than " + std::string(kLayers[*own]);
  for (const Independence& rule : Independences()) {
    if (StartsWithAny(path, rule.parts) && StartsWithAny(target, rule.of) && !StartsWithAny(target, rule.allowed))
      return quoted + std::string(rule.why);
  }
  if (StartsWith(included, "include/")) return quoted + "write the path of a public header as raftly/...";
  if (IsCore(path) && !IsStandardHeader(included) && !IsCore(target))
    return quoted + "the core may include only its own headers and the standard library";
  const bool is_public = IsStandardHeader(included) || StartsWithAny(included, {"raftly/", "absl/"}) ||
                         (path == "include/raftly/sim/gtest.h" && included == "gtest/gtest.h");
  if (StartsWith(path, "include/") && !is_public)
    return quoted + "a public header may include only public headers, Abseil and the standard library";
  if (StartsWith(path, "examples/") && other && !is_public) return quoted + "an example may use only public headers";
  const bool generated = included.find(".pb.h") != std::string_view::npos;
  const bool is_foreign =
      StartsWith(included, "google/") || (StartsWith(path, "bench/etcd/") && included == "etcd.grpc.pb.h");
  if (generated && !is_foreign && !StartsWith(path, "transport/") && !StartsWith(path, "tests/transport/")) {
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
    if (!StartsWith(IsCore(source.path) ? "raft/core/" : source.path, ban.folder)) continue;
    if (StartsWithAny(source.path, ban.except)) continue;
    const std::regex word{std::string(ban.word)};
    for (size_t i = 0; i < code.size(); ++i) {
      const bool is_include = IncludedPath(lines[i]).has_value();
      if (is_include && !ban.in_includes) continue;
      const auto found = FindWord(is_include ? lines[i] : code[i], word);
      if (found) violations.push_back({source.path, i + 1, "'" + *found + "': " + std::string(ban.why)});
    }
  }
}

}  // namespace

std::optional<size_t> LayerOf(std::string_view path) {
  // All tests are one layer, and so are all examples. The files in lab/engine/wasi replace headers when the engine is
  // compiled.
  const std::string_view folder = StartsWith(path, "tests/")        ? "tests"
                                  : StartsWith(path, "examples/")   ? "examples"
                                  : StartsWith(path, "lab/engine/") ? "lab/engine"
                                                                    : path.substr(0, path.rfind('/'));
  const auto* layer = std::ranges::find(kLayers, folder);
  return layer == std::end(kLayers) ? std::nullopt : std::optional<size_t>(layer - std::begin(kLayers));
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
  CheckIncludes(source, lines, violations);
  CheckWords(source, code, lines, violations);
  return violations;
}

}  // namespace raftly::style
