#include "server/api/chaos/injected_faults.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/json_writer.h"
#include "base/readable.h"

namespace raftly {
namespace {

// How often a timer looks for expired faults. The timer runs only while some fault has a lifetime.
constexpr std::chrono::milliseconds kExpiryInterval{50};
// Limits the number of faults that a node's health report describes, so that the report stays small.
constexpr size_t kMaxReportedFaults = 8;

}  // namespace

HistoryEvent ToHistoryEvent(const FaultEvent& event) {
  const auto text = [&](const std::string& what) { return absl::StrCat("Fault ", what, ": ", event.effect, "."); };
  if (event.kind == FaultEvent::Kind::kRemoved) return {.type = "fault_removed", .text = text("removed")};
  if (event.kind == FaultEvent::Kind::kExpired) return {.type = "fault_expired", .text = text("expired")};
  const std::string how_long = event.lifetime ? " for " + ReadableDuration(event.lifetime->count()) : "";
  return {.type = "fault_injected", .text = text("injected" + how_long), .severity = Severity::kWarning};
}

absl::StatusOr<std::vector<std::string>> InjectedFaults::Install(const std::vector<Rule>& rules,
                                                                 FaultLifetime lifetime) {
  MutexLock lock(mutex_);
  const std::vector<Rule> before = rules_.List();
  auto ids = rules_.Install(rules);
  if (!ids.ok()) return ids;
  for (const std::string& id : *ids) {
    expiries_.erase(id);
    if (lifetime) expiries_.emplace(id, Expiry{*lifetime, loop_.Now() + *lifetime, WallClockMs() + lifetime->count()});
  }
  ScheduleExpiry();
  // Renewing the lifetime of an active fault changes no rule, and is not worth an event.
  if (rules_.List() == before) return ids;
  for (const std::string& effect : DescribeFaults(rules)) on_event_({FaultEvent::Kind::kInjected, effect, lifetime});
  return ids;
}

template <class Matches>
bool InjectedFaults::RemoveIf(FaultEvent::Kind kind, Matches matches) {
  std::vector<Rule> removed = rules_.List();
  std::erase_if(removed, [&](const Rule& rule) { return !matches(rule); });
  if (removed.empty()) return false;
  for (const Rule& rule : removed) {
    rules_.Remove(rule.id);
    expiries_.erase(rule.id);
  }
  // Nodes have different sets of faults. With one event per fault, MergeHistories can recognize the common ones.
  for (const std::string& effect : DescribeEndedFaults(std::move(removed))) on_event_({kind, effect});
  return true;
}

bool InjectedFaults::Remove(const std::string& id) {
  MutexLock lock(mutex_);
  return RemoveIf(FaultEvent::Kind::kRemoved, [&](const Rule& rule) { return rule.id == id; });
}

void InjectedFaults::Clear() {
  MutexLock lock(mutex_);
  RemoveIf(FaultEvent::Kind::kRemoved, [](const Rule&) { return true; });
}

void InjectedFaults::ScheduleExpiry() {
  if (expiries_.empty() || std::exchange(timer_set_, true)) return;
  loop_.PostAt(loop_.Now() + kExpiryInterval, [this] {
    MutexLock lock(mutex_);
    std::set<std::string> expired;
    for (const auto& [id, expiry] : expiries_) {
      if (expiry.deadline <= loop_.Now()) expired.insert(id);
    }
    RemoveIf(FaultEvent::Kind::kExpired, [&](const Rule& rule) { return expired.contains(rule.id); });
    timer_set_ = false;
    ScheduleExpiry();
  });
}

std::string InjectedFaults::ToJson() const {
  MutexLock lock(mutex_);
  return Dump(JsonArray(rules_.List(), [expiries = expiries_](const Rule& rule) {
    Json fields = RuleFields(rule);
    if (const auto found = expiries.find(rule.id); found != expiries.end()) {
      fields["for_ms"] = found->second.lifetime.count();
      fields["expires_at"] = found->second.timestamp_ms;
    }
    return fields;
  }));
}

FaultReport InjectedFaults::Report() const {
  MutexLock lock(mutex_);
  const std::vector<Rule> rules = rules_.List();
  FaultReport report{.descriptions = DescribeFaults(rules)};
  if (report.descriptions.size() > kMaxReportedFaults) report.descriptions.resize(kMaxReportedFaults);
  if (expiries_.size() < rules.size()) return report;
  for (const auto& [id, expiry] : expiries_) {
    const int64_t left_ms = (expiry.deadline - loop_.Now()) / std::chrono::milliseconds(1);
    report.end_in_ms = std::max({report.end_in_ms, left_ms, int64_t{1}});
  }
  return report;
}

}  // namespace raftly
