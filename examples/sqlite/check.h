// Makes every row a part of some result, so that the leader notices if the nodes' databases differ.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "raftly/node.h"
#include "sql_machine.h"

namespace sql {

// Comparisons pause for up to two minutes after a restart or a snapshot.
inline constexpr std::chrono::minutes kPauseBeforeRound{2};
// A checking command blocks all others, so leave most of the time to them.
inline constexpr std::chrono::seconds kPauseBeforeCommand{1};

// Proposes one checking command after the other, until the table ends or a command fails.
inline void CheckTable(const Table& table, absl::FunctionRef<std::string(const std::string&)> propose) {
  for (std::string range;;) {
    const std::string query =
        absl::StrCat("SELECT ", table.columns, " FROM ", table.name, range, " ORDER BY ", table.key);
    const std::vector<std::string> result = absl::StrSplit(propose(kCheckPrefix + query), absl::MaxSplits('|', 1));
    if (result.size() != 2 || !result[0].starts_with("ok ")) return;
    const std::string next = absl::StrCat(" WHERE (", table.key, ") > (", result[1], ")");
    if (next == range) return;  // quote() cuts a text at a null byte
    range = next;
  }
}

// Returns false as soon as the leadership is lost.
inline bool Pause(raftly::Duration time, const std::stop_token& lost) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  return !std::condition_variable_any().wait_for(lock, lost, time, [&] { return lost.stop_requested(); });
}

// For NodeOptions::on_leading. A checking command changes nothing, so it is repeated without a request id.
inline void CheckWhileLeading(raftly::Node& node, const SqlMachine& machine, const std::stop_token& lost) {
  const auto propose = [&](const std::string& command) -> std::string {
    while (Pause(kPauseBeforeCommand, lost)) {
      const absl::StatusOr<std::string> result = node.Propose(command);
      if (result.ok()) return *result;
      if (absl::IsInvalidArgument(result.status())) break;  // a huge key has made the command too large
    }
    return "";
  };
  while (Pause(kPauseBeforeRound, lost)) {
    const absl::StatusOr<std::vector<Table>> tables = node.Read([&] { return machine.Tables(); });
    if (!tables.ok()) continue;
    for (const Table& table : *tables) CheckTable(table, propose);
  }
}

}  // namespace sql
