#include "server/api/log_api.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/json_writer.h"
#include "base/parse_number.h"
#include "base/readable.h"
#include "base/utf8.h"
#include "raft/storage/members.h"
#include "server/http/url.h"
#include "server/kv/store/command_text.h"

namespace raftly {
namespace {

constexpr size_t kDefaultLimit = 20;
constexpr size_t kMaxLimit = 200;

// GET /api/log?clock=false searches at most this many entries for those that are not clock ticks. A cluster with leases
// writes two ticks per second, so this covers 8 minutes of an idle cluster.
constexpr size_t kMaxSearchedEntries = 1024;
// The maximum size of a clock tick. Longer entries cannot be ticks, so IsClockTick does not decode them.
constexpr size_t kMaxClockTickBytes = 160;

std::string Shown(const std::string& value) { return Abbreviated(value, kMaxShownValue); }

bool IsClockTick(const Entry& entry) {
  return entry.type == EntryType::kNormal && entry.data.size() <= kMaxClockTickBytes &&
         DecodeCommand(entry.data.view()).op == Command::Op::kClock;
}

// Returns an entry as readable text. A configuration is shown as JSON, without its secret admission keys.
std::string Rendered(const Entry& entry) {
  if (entry.type == EntryType::kNormal) return DescribeCommand(entry.data.view());
  const std::string_view data = entry.data.view();
  if (auto members = DecodeMembers(data)) {
    members->admission_keys.clear();
    return Shown(EncodeMembers(*members));
  }
  return IsUtf8(data) ? Shown(std::string(data)) : std::string();
}

// Tells programs what an entry is for, so that they need not parse its text.
std::string_view KindOf(const Entry& entry) {
  if (entry.type != EntryType::kNormal) return "config";
  switch (DecodeCommand(entry.data.view()).op) {
    case Command::Op::kPut:
    case Command::Op::kAdd:
    case Command::Op::kAppend:
    case Command::Op::kTransaction:
    case Command::Op::kDelete:
      return "write";
    case Command::Op::kGrant:
    case Command::Op::kKeepAlive:
    case Command::Op::kRevoke:
      return "lease";
    case Command::Op::kClock:
      return "clock";
    case Command::Op::kNoOp:
      break;
  }
  return "noop";
}

Json EntryJson(const Entry& entry, const NodeStatus& status) {
  return {{"index", entry.index.value},
          {"term", entry.term.value},
          {"type", entry.type == EntryType::kNormal ? "normal" : "config"},
          {"kind", KindOf(entry)},
          {"committed", entry.index <= status.commit_index},
          {"applied", entry.index <= status.last_applied},
          {"data", Rendered(entry)}};
}

HttpResponse Describe(const Entries& entries, Index last, const NodeStatus& status) {
  Json json = {{"node", status.id},
               {"last_index", last.value},
               {"commit_index", status.commit_index.value},
               {"last_applied", status.last_applied.value}};
  json["entries"] = JsonArray(entries, [&](const Entry& entry) { return EntryJson(entry, status); });
  return {.body = Dump(json)};
}

}  // namespace

std::string DescribeCommand(std::string_view data) {
  Command command = DecodeCommand(data);
  command.value = IsUtf8(command.value) ? Shown(command.value) : absl::StrCat("<", command.value.size(), " bytes>");
  return ToString(command);
}

size_t LogLimit(const HttpRequest& request) {
  const auto text = QueryParameter(request.query(), "limit");
  if (!text.ok() || !text->has_value()) return kDefaultLimit;
  const auto limit = ParseNumber<size_t>(**text);
  return limit && *limit >= 1 && *limit <= kMaxLimit ? *limit : kDefaultLimit;
}

bool HidesClockTicks(const HttpRequest& request) {
  const auto text = QueryParameter(request.query(), "clock");
  return text.ok() && *text == "false";
}

void RegisterLogApi(Router& router, TailFn tail) {
  router.Add("GET", "/api/log", [tail = std::move(tail)](const HttpRequest& request, HttpResponder responder) {
    responder.ContinueOnWorker([&tail, &request](HttpResponder reply) {
      const size_t limit = LogLimit(request);
      auto found = tail(limit);
      Entries& entries = found.first;
      const bool filter = HidesClockTicks(request) && std::any_of(entries.begin(), entries.end(), IsClockTick);
      if (filter) found = tail(kMaxSearchedEntries);
      const Index last = entries.empty() ? found.second.last_index : entries.back().index;
      if (filter) std::erase_if(entries, IsClockTick);
      if (entries.size() > limit) entries.erase(entries.begin(), entries.end() - static_cast<ptrdiff_t>(limit));
      size_t bytes = 0;
      for (const Entry& entry : entries) bytes += entry.data.size();
      reply.Encode(bytes, [log = std::move(found), last] { return Describe(log.first, last, log.second); });
    });
  });
}

}  // namespace raftly
