#include "chaos/trace/simplifications.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/trace/wording.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Lowers `value` to `limit`, and returns whether it was higher.
template <class T>
bool Cap(T& value, std::type_identity_t<T> limit) {
  return std::exchange(value, std::min(value, limit)) > limit;
}

// Raises `value` to `limit`, and returns whether it was lower.
template <class T>
bool Raise(T& value, std::type_identity_t<T> limit) {
  return std::exchange(value, std::max(value, limit)) < limit;
}

bool UseUnlimitedBandwidth(Settings& settings) {
  settings.disks.throughput = {};
  settings.large_value_bytes = 0;
  settings.ordered_connections = false;
  return std::exchange(settings.bandwidth, {}).limited();
}

bool UseFastDisks(Settings& settings) {
  Cap(settings.disks.sync_low, DiskSettings().sync_low);
  const bool had_outliers = Cap(settings.disks.slow_permille, 0);
  return Cap(settings.disks.sync_high, DiskSettings().sync_high) || had_outliers;
}

bool UseLargeAppends(Settings& settings) {
  const bool had_few_entries = Raise(settings.limits.entries_per_append, Limits().entries_per_append);
  return Raise(settings.limits.bytes_per_append, Limits().bytes_per_append) || had_few_entries;
}

// Makes a few writes enough to trigger a snapshot. Shrinking can then remove most writes from a run whose violation
// needs a snapshot.
bool UseEarlySnapshots(Settings& settings) {
  if (!Cap(settings.snapshots.log_bytes, 400)) return false;
  settings.snapshots.keep_bytes = 0;
  Cap(settings.segment_bytes, 400);
  return true;
}

constexpr Simplification kSimplifications[] = {
    {"fixed_members", [](Settings& s) { return Cap(s.spares, 0); }},
    {"unlimited_bandwidth", UseUnlimitedBandwidth},
    {"no_snapshots", [](Settings& s) { return Cap(s.snapshots.log_bytes, 0); }},
    {"early_snapshots", UseEarlySnapshots},
    {"no_message_loss", [](Settings& s) { return Cap(s.links.loss_permille, 0); }},
    {"no_duplicates", [](Settings& s) { return Cap(s.links.duplicate_permille, 0); }},
    {"no_late_messages", [](Settings& s) { return Cap(s.links.late_permille, 0); }},
    {"fast_network", [](Settings& s) { return Cap(s.links.latency_high, LinkSettings().latency_high); }},
    {"fast_disks", UseFastDisks},
    {"atomic_sectors", [](Settings& s) { return Cap(s.disks.garbled_permille, 0); }},
    {"no_long_pause", [](Settings& s) { return Cap(s.long_pause, Duration(0)); }},
    {"exact_clocks", [](Settings& s) { return Cap(s.clock_drift_ppm, 0); }},
    {"large_appends", UseLargeAppends},
    {"no_forwarding", [](Settings& s) { return Cap(s.forward, false); }},
    {"simple_requests", [](Settings& s) { return Cap(s.complex_clients, 0); }},
    {"no_retries", [](Settings& s) { return Cap(s.retries, false); }},
    {"two_clients", [](Settings& s) { return Cap(s.clients, 1); }},
    {"one_key", [](Settings& s) { return Cap(s.keys, 1); }},
};

}  // namespace

std::span<const Simplification> AllSimplifications() { return kSimplifications; }

const Simplification* FindSimplification(std::string_view name) {
  const auto* found = std::ranges::find(kSimplifications, name, &Simplification::name);
  return found == std::end(kSimplifications) ? nullptr : found;
}

std::string DescribeConditions(const Settings& settings) {
  std::vector<std::string> shares;
  for (const auto& [verb, permille] :
       {std::pair("loses ", settings.links.loss_permille), std::pair("duplicates ", settings.links.duplicate_permille),
        std::pair("delays ", settings.links.late_permille)}) {
    if (permille > 0) shares.push_back(absl::StrCat(verb, permille / 10.0, "%"));
  }
  Paragraph text;
  if (!shares.empty()) text.Add(absl::StrCat("The network ", JoinWithAnd(shares), " of all messages."));
  if (settings.links.latency_high > LinkSettings().latency_high)
    text.Add(absl::StrCat("Most messages arrive within ", (settings.links.latency_high + 999us) / 1ms, " ms."));
  if (settings.bandwidth.limited())
    text.Add(absl::StrCat("Each link carries ", settings.bandwidth.per_second >> 10, " KiB per second."));
  if (settings.disks.sync_high > DiskSettings().sync_high)
    text.Add(absl::StrCat("Most disk writes finish within ", (settings.disks.sync_high + 999us) / 1ms, " ms."));
  return text.text();
}

}  // namespace raftly
