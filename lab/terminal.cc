#include "lab/terminal.h"

#include <map>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "nlohmann/json.hpp"

namespace raftly {
namespace {

using nlohmann::json;

constexpr size_t kWidth = 110;

std::string Names(const json& event, const char* field) {
  std::vector<std::string> names;
  for (const json& one : event.value(field, json::array())) names.push_back(one.get<std::string>());
  return absl::StrJoin(names, ", ");
}

// Returns the text to print after an action that changes members, such as ": n1 to leave" if it removes node n1.
std::string DescribeMembershipChange(const json& action) {
  std::string words;
  for (const char* what : {"learn", "vote", "leave"}) {
    if (action.contains(what)) absl::StrAppend(&words, ": ", Names(action, what), " to ", what);
  }
  if (action.contains("promote")) absl::StrAppend(&words, ": learners to vote once they have caught up");
  if (action.contains("replace")) absl::StrAppend(&words, ": ", std::string(action["replace"]), " to be replaced");
  return words;
}

std::string DecodeConfiguration(const json& event) {
  std::string words = Names(event, "voters");
  if (event.contains("outgoing")) absl::StrAppend(&words, " jointly with the old voters ", Names(event, "outgoing"));
  if (event.contains("learners")) absl::StrAppend(&words, ", learners: ", Names(event, "learners"));
  return words.empty() ? "no members" : words;
}

// Describes an event, or returns an empty string if it is not important enough for a line.
std::string Words(const json& event, const std::map<uint64_t, std::string>& requests) {
  const std::string kind = event.at("e");
  const auto text = [&](const char* field) { return event.value(field, std::string()); };
  const auto number = [&](const char* field) { return event.value(field, uint64_t{0}); };
  const std::string node = text("node");
  const std::string why = event.contains("why") ? absl::StrCat(" (", text("why"), ")") : std::string();
  if (kind == "action") {
    const std::string what = text("do");
    if (what == "put" || what == "get" || what == "add" || what == "append" || what == "delete") return {};
    std::vector<std::string> nodes;
    for (const json& one : event.value("nodes", json::array())) nodes.push_back(one.get<std::string>());
    return absl::StrCat("* ", what, nodes.empty() ? "" : " ", absl::StrJoin(nodes, " "),
                        DescribeMembershipChange(event), why);
  }
  if (kind == "call") {
    return absl::StrCat("  client ", number("op"), " sends to ", node, ": ", text("do"), " ", text("key"),
                        event.contains("value") ? absl::StrCat(" = ", text("value")) : "");
  }
  if (kind == "again") {
    return absl::StrCat("  client ", number("op"), " sends the request to ", node, " again", why);
  }
  if (kind == "answer") {
    const auto what = requests.find(number("op"));
    const std::string value = !event.contains("value")   ? ""
                              : event["value"].is_null() ? " -> nothing"
                                                         : absl::StrCat(" -> ", text("value"));
    const std::string at = event.contains("index")
                               ? absl::StrCat(" at index ", number("index"), " of term ", number("term"))
                               : std::string();
    return absl::StrCat("  client ", number("op"), " receives ", text("outcome"), " for ",
                        what == requests.end() ? "" : what->second, value, at, why);
  }
  if (kind == "role" && (text("role") == "Leader" || text("role") == "Follower")) {
    return absl::StrCat("  ", node, " is ", text("role") == "Leader" ? "LEADER" : "follower", " in term ",
                        number("term"), why);
  }
  if (kind == "cut") {
    return absl::StrCat("  ", node, " removes ", number("entries"), " entries from index ", number("from"),
                        " on, which conflict with the log of ", text("leader"));
  }
  if (kind == "members") {
    return absl::StrCat("  ", node, " uses the configuration ", DecodeConfiguration(event), " (entry ", number("at"),
                        ")");
  }
  if (kind == "change") {
    return text("outcome") == "ok"
               ? absl::StrCat("  ", node, " has committed the first step of the membership change at index ",
                              number("index"))
               : absl::StrCat("  ", node, " did not complete the membership change: ", text("outcome"), why);
  }
  if (kind == "process" && text("what") != "started") return absl::StrCat("  ", node, " ", text("what"), why);
  if (kind == "disk" && text("what") == "found_unsynced") {
    return absl::StrCat("  ", node, " had written ", number("bytes"), " bytes that were not synced");
  }
  if (kind == "finding") return absl::StrCat("! ", text("text"));
  if (kind == "closing") return "* the experiment ends: all faults are healed, all keys are read again";
  return {};
}

std::string WrappedLine(std::string_view text, const std::string& indent) {
  std::string wrapped = indent;
  size_t column = indent.size();
  for (const auto word : absl::StrSplit(std::string(text), ' ')) {
    if (column > indent.size() && column + word.size() + 1 > kWidth) {
      absl::StrAppend(&wrapped, "\n", indent);
      column = indent.size();
    }
    if (column > indent.size()) {
      wrapped.append(1, ' ');
      ++column;
    }
    wrapped.append(word.data(), word.size());
    column += word.size();
  }
  return wrapped.append(1, '\n');
}

std::string Wrapped(const std::string& text, const std::string& indent) {
  std::string wrapped;
  for (const auto line : absl::StrSplit(text, '\n')) wrapped += WrappedLine({line.data(), line.size()}, indent);
  return wrapped;
}

std::string RunText(const Incident& incident, bool with_protections) {
  const LabResult result = RunExperiment(with_protections ? incident.experiment : Unprotected(incident));
  std::string text = with_protections ? std::string("---- with the protection\n")
                                      : absl::StrCat("---- without ", absl::StrJoin(incident.switches, ", "), "\n");
  absl::StrAppend(&text, FormatTrace(result.trace));
  if (const std::string missing = UnmetExpectation(incident, with_protections, result); !missing.empty()) {
    absl::StrAppend(&text, "  this run does not show what it should: ", missing, "\n");
  }
  return text;
}

}  // namespace

std::string FormatTrace(std::string_view trace) {
  const json document = json::parse(trace);
  std::map<uint64_t, std::string> requests;
  std::string text;
  for (const json& event : document.at("events")) {
    if (event.at("e") == "call") {
      requests[event.at("op")] = absl::StrCat(std::string(event.at("do")), " ", std::string(event.at("key")));
    }
    const std::string words = Words(event, requests);
    if (!words.empty()) absl::StrAppend(&text, absl::StrFormat("%9.1f ms  %s\n", event.at("t").get<double>(), words));
  }
  const json& summary = document.at("summary");
  absl::StrAppend(&text, "  acknowledged ", summary.at("acknowledged").get<uint64_t>(), ", leader changes ",
                  summary.at("leader_changes").get<uint64_t>(), ", without a leader for ",
                  summary.at("without_leader_ms").get<uint64_t>(), " ms\n");
  bool violated = false;
  for (const json& verdict : document.at("verdicts")) {
    if (verdict.at("holds")) continue;
    violated = true;
    absl::StrAppend(&text, "  Violated: ", std::string(verdict.at("rule")), "\n",
                    Wrapped(std::string(verdict.at("finding")), "    "));
  }
  if (!violated) absl::StrAppend(&text, "  no guarantee was violated\n");
  return text;
}

std::string Show(const Incident& incident) {
  std::string text = absl::StrCat("==== ", incident.name, ": ", incident.title, "\n\n", Wrapped(incident.happened, ""));
  for (const std::string& source : incident.sources) absl::StrAppend(&text, "  ", source, "\n");
  absl::StrAppend(&text, "\n");
  for (const std::string& sentence : incident.in_short) absl::StrAppend(&text, Wrapped(sentence, "  "));
  absl::StrAppend(&text, "\nThe rule: ", Wrapped(incident.rule, ""), "\n");
  if (!incident.runs())
    return absl::StrCat(
        text, Wrapped(absl::StrCat("This incident cannot be reproduced yet. It requires ", incident.waits_for), ""));
  absl::StrAppend(&text, RunText(incident, true), "\n", RunText(incident, false));
  return text;
}

std::string List() {
  size_t longest = 0;
  for (const Incident& incident : Incidents()) longest = std::max(longest, incident.name.size());
  std::string text;
  for (const Incident& incident : Incidents()) {
    absl::StrAppend(&text, absl::StrFormat("%-*s  %s%s\n", static_cast<int>(longest), incident.name, incident.title,
                                           incident.runs() ? "" : " (description only)"));
  }
  return text;
}

}  // namespace raftly
