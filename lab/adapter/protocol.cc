#include "lab/adapter/protocol.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/json.h"
#include "base/terminal.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/trace/wording.h"

namespace raftly::foreign {
namespace {

using namespace std::chrono_literals;

constexpr int kProtocolVersion = 1;
constexpr size_t kMaxQuotedBytes = 600;
constexpr size_t kMaxErrorLines = 20;

// Returns the position of the field's value in `choices`, or 0 after an error.
size_t ReadChoice(const JsonObject& object, std::string_view field, const std::vector<std::string>& choices) {
  const auto found = std::ranges::find(choices, object.Get<std::string_view>(field));
  if (found != choices.end()) return static_cast<size_t>(found - choices.begin());
  object.Fail(field, absl::StrCat("must be one of ", absl::StrJoin(choices, ", ")));
  return 0;
}

// Reads an optional list of words, and returns for each of `choices` whether the list contains it.
std::vector<bool> ReadChoices(const JsonObject& object, std::string_view field,
                              const std::vector<std::string>& choices) {
  std::vector<bool> listed(choices.size());
  for (const std::string& word : object.Get<std::vector<std::string>>(field, {})) {
    const auto position = static_cast<size_t>(std::ranges::find(choices, word) - choices.begin());
    if (position < choices.size()) listed[position] = true;
    if (position == choices.size()) object.Fail(field, absl::StrCat("may contain only ", JoinWithAnd(choices)));
  }
  return listed;
}

Greeting ReadGreeting(const JsonObject& object) {
  if (object.Get<int>("protocol") != kProtocolVersion) object.Fail("protocol", "must be 1");
  const std::vector<bool> can = ReadChoices(object, "can", {"restart", "snapshots", "duplicates"});
  const std::vector<bool> reports = ReadChoices(object, "reports", {"vote", "commit", "log"});
  const Greeting greeting{.connections = ReadChoice(object, "network", {"messages", "connections"}) == 1,
                          .election = 1ms * object.GetInRange<int>("election_ms", 100, 3000),
                          .one_run = object.Get<bool>("one_run", false),
                          .can_restart = can[0],
                          .can_snapshot = can[1],
                          .can_duplicate = can[2],
                          .reports_vote = reports[0],
                          .reports_commit = reports[1],
                          .reports_log = reports[2]};
  if (greeting.can_duplicate && greeting.connections) {
    object.Fail("can", "may contain duplicates only if the network is \"messages\"");
  }
  object.RejectUnknownFields();
  return greeting;
}

// Returns a text that is safe to print, and no longer than `limit` bytes before escaping.
std::string Quoted(std::string_view text, size_t limit = kMaxQuotedBytes) {
  return Printable(text.substr(0, limit)) + (text.size() > limit ? "..." : "");
}

class ReplyReader {
 public:
  ReplyReader(const Greeting& greeting, const ReplyLimits& limits) : greeting_(greeting), limits_(limits) {}

  Reports Read(const JsonObject& reply, uint64_t& events) {
    const auto now = reply.Get<int64_t>("now_us");
    if (limits_.earliest == limits_.latest && now != limits_.earliest / 1us) {
      reply.Fail("now_us", absl::StrCat("must be ", limits_.earliest / 1us, ", because only \"wait\" advances time"));
    }
    reports_.now = 1us * reply.GetInRange<int64_t>("now_us", limits_.earliest / 1us, limits_.latest / 1us);
    for (const JsonObject& event : reply.Get<std::vector<JsonObject>>("events")) {
      ReadEvent(event);
      event.RejectUnknownFields();
      ++events;
    }
    reply.RejectUnknownFields();
    return std::move(reports_);
  }

 private:
  void ReadEvent(const JsonObject& event) {
    const auto type = event.Get<std::string_view>("e");
    if (type == "send") {
      reports_.sends.push_back({event.Get<uint64_t>("id"), RunningNode(event, "from"),
                                ReadChoice(event, "to", limits_.nodes),
                                Quoted(event.Get<std::string_view>("text", "message"))});
    } else if (type == "state") {
      ReadState(event);
    } else if (type == "log") {
      ReadLog(event);
    } else if (type == "apply") {
      reports_.applies.push_back({RunningNode(event), IndexIn(event, "index"), CommandIn(event)});
    } else if (type == "restore") {
      reports_.applies.push_back({.node = RunningNode(event),
                                  .index = IndexIn(event, "index"),
                                  .snapshot = event.Get<std::vector<uint64_t>>("commands", {})});
    } else if (type == "abort") {
      reports_.aborts.push_back({RunningNode(event), Quoted(event.Get<std::string_view>("text"))});
    } else {
      event.Fail("e", "must be one of send, state, log, apply, restore, abort");
    }
  }

  void ReadState(const JsonObject& event) {
    static const std::vector<std::string> kNames = {"follower", "candidate", "leader"};
    constexpr Role kRoles[] = {Role::kFollower, Role::kCandidate, Role::kLeader};
    Reports::State state{RunningNode(event), event.Get<uint64_t>("term"), kRoles[ReadChoice(event, "role", kNames)], "",
                         0};
    if (event.Has("vote")) state.vote = limits_.nodes[ReadChoice(event, "vote", limits_.nodes)];
    if (greeting_.reports_commit) state.commit = event.GetInRange<uint64_t>("commit", 0, kMaxReportedIndex);
    if (event.Has("vote") && !greeting_.reports_vote) FailUnannounced(event, "vote");
    if (event.Has("commit") && !greeting_.reports_commit) FailUnannounced(event, "commit");
    reports_.states.push_back(std::move(state));
  }

  void ReadLog(const JsonObject& event) {
    if (!greeting_.reports_log) FailUnannounced(event, "e");
    Reports::Log log{RunningNode(event), IndexIn(event, "from"), {}};
    for (const JsonObject& entry : event.Get<std::vector<JsonObject>>("entries")) {
      log.entries.push_back({entry.Get<uint64_t>("term"), CommandIn(entry)});
      entry.RejectUnknownFields();
    }
    if (log.from + log.entries.size() > kMaxReportedIndex + 1) {
      event.Fail("entries", absl::StrCat("must end at index ", kMaxReportedIndex, " or before"));
    }
    reports_.logs.push_back(std::move(log));
  }

  size_t RunningNode(const JsonObject& event, std::string_view field = "node") const {
    const size_t node = ReadChoice(event, field, limits_.nodes);
    if (!limits_.running[node]) event.Fail(field, "names a node that is not running");
    return node;
  }

  static uint64_t IndexIn(const JsonObject& event, std::string_view field) {
    return event.GetInRange<uint64_t>(field, 1, kMaxReportedIndex);
  }

  static CommandId CommandIn(const JsonObject& object) {
    const std::optional<uint64_t> command = object.Find<uint64_t>("command");
    if (command == kNoCommand) object.Fail("command", "must be a proposed command, or null");
    return command.value_or(kNoCommand);
  }

  static void FailUnannounced(const JsonObject& event, std::string_view field) {
    event.Fail(field, "reports something that the greeting does not list in \"reports\"");
  }

  const Greeting& greeting_;
  const ReplyLimits& limits_;
  Reports reports_;
};

// Breaks each line of `text` at the terminal's edge, because JSON and stack traces have few spaces.
std::string Section(const char* heading, const std::vector<std::string>& lines) {
  std::string text = lines.empty() ? "" : absl::StrCat("\n", heading, "\n");
  for (const std::string& line : lines) {
    for (const auto part : absl::StrSplit(Quoted(line), absl::ByLength(kTerminalWidth - 2))) {
      absl::StrAppend(&text, "  ", part, "\n");
    }
  }
  return text;
}

std::vector<std::string> LinesIn(const std::string& text) { return absl::StrSplit(text, '\n', absl::SkipEmpty()); }

}  // namespace

AdapterClient::AdapterClient(std::vector<std::string> command, Duration timeout)
    : command_(std::move(command)), timeout_(timeout) {
  Restart();
}

void AdapterClient::Restart() {
  time_of_earlier_processes_ = TimeUsed();
  error_.clear();
  process_.reset();
  request_.clear();
  auto process = ChildProcess::Start(command_);
  if (!Check(process.status())) return;
  process_ = *std::move(process);
  process_->SetTimeout(timeout_);
  if (!ReadReply()) return;
  JsonDocument document(reply_);
  greeting_ = ReadGreeting(document.object());
  if (!document.ok()) Fail(absl::StrCat("has sent an invalid greeting: ", document.status().message()));
}

void AdapterClient::PrepareRun() {
  if (ok() && !request_.empty()) greeting_.one_run ? Restart() : process_->DiscardErrorOutput();
  if (ok()) process_->SetTimeout(timeout_);
  events_ = 0;
}

std::optional<Reports> AdapterClient::Ask(std::string request, const ReplyLimits& limits) {
  if (!ok()) return std::nullopt;
  request_ = std::move(request);
  reply_.clear();
  if (!Check(process_->WriteLine(request_)) || !ReadReply()) return std::nullopt;
  JsonDocument document(reply_);
  Reports reports = ReplyReader(greeting_, limits).Read(document.object(), events_);
  if (!document.ok()) Fail(absl::StrCat("has sent an invalid reply: ", document.status().message()));
  if (++events_ > kMaxEventsPerRun) {
    Fail(absl::StrCat("has sent more than ", kMaxEventsPerRun, " replies and events in one run"));
  }
  return ok() ? std::optional(std::move(reports)) : std::nullopt;
}

bool AdapterClient::ReadReply() {
  absl::StatusOr<std::string> line = process_->ReadLine();
  reply_ = line.value_or("");
  if (!line.ok()) {
    Fail(absl::StrCat(line.status().message(), request_.empty() ? ". The lab was waiting for its greeting" : ""));
  } else if (!reply_.starts_with('{') || reply_.find('\n') + 1 != reply_.size()) {
    Fail("has written something else than one JSON object on one line. Other output must go to standard error");
  }
  return ok();
}

bool AdapterClient::Check(const absl::Status& status) {
  if (!status.ok()) Fail(std::string(status.message()));
  return status.ok();
}

void AdapterClient::Fail(const std::string& what) {
  if (!ok()) return;
  std::vector<std::string> errors = LinesIn(ErrorOutputOfRun());
  // Go prints the reason for a crash before the stack, and Python after it.
  if (errors.size() > kMaxErrorLines) {
    *errors.erase(errors.begin() + kMaxErrorLines / 2, errors.end() - kMaxErrorLines / 2 - 1) = "...";
  }
  error_ = absl::StrCat(Wrapped("", absl::StrCat("The adapter ", Quoted(what), ".")),
                        Section("The last request:", LinesIn(request_)),
                        Section("Its last line:", LinesIn(reply_.substr(0, kMaxQuotedBytes + 1))),
                        Section("Its standard error:", errors));
}

}  // namespace raftly::foreign
