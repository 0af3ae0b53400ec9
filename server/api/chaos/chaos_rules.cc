#include "server/api/chaos/chaos_rules.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

using DoubleMs = std::chrono::duration<double, std::milli>;

std::string Number(double value) { return absl::StrFormat("%.10g", value); }
std::string Ms(Duration duration) { return Number(DoubleMs(duration).count()); }

Rule ReadRule(const JsonObject& object, absl::Span<const NodeId> nodes) {
  Rule rule{.id = object.Get<std::string>("id", "")};
  if (object.Has("from_node")) rule.from_node = ReadNode(object, "from_node", nodes);
  if (object.Has("to_node")) rule.to_node = ReadNode(object, "to_node", nodes);
  const auto action = object.Get<std::string>("action");
  if (action == "delay") {
    rule.action = ReadDelay(object.Get<JsonObject>("params"));
  } else if (action == "loss") {
    rule.action = Loss{object.Get<JsonObject>("params").Get<double>("loss_rate")};
  } else {
    object.Find<JsonObject>("params");  // may be present, but must be empty
    if (action != "drop") object.Fail("action", "must be drop, delay or loss");
  }
  object.Fail("", Validate(rule));
  return rule;
}

std::string DescribeMessages(const Rule& rule, bool both_ways) {
  const auto &from = rule.from_node, &to = rule.to_node;
  if (both_ways && from && to) return absl::StrCat("messages between ", *from, " and ", *to);
  if (both_ways && (from || to)) return absl::StrCat("messages to and from ", from ? *from : *to);
  return absl::StrCat("messages", from ? " from " + *from : "", to ? " to " + *to : "");
}

std::string DescribeEffect(const Rule& rule, const std::string& messages) {
  if (const auto* delay = std::get_if<Delay>(&rule.action))
    return absl::StrCat(messages, " are delayed by ", Ms(delay->delay), " ms");
  if (const auto* loss = std::get_if<Loss>(&rule.action))
    return absl::StrCat(Number(loss->rate * 100), "% of the ", messages, " are lost");
  return messages + " are dropped";
}

std::string DescribeEndedEffect(const Rule& rule, const std::string& messages) {
  if (const auto* delay = std::get_if<Delay>(&rule.action))
    return absl::StrCat("it no longer delays ", messages, " by ", Ms(delay->delay), " ms");
  if (const auto* loss = std::get_if<Loss>(&rule.action))
    return absl::StrCat("it no longer drops ", Number(loss->rate * 100), "% of the ", messages);
  return "it no longer drops " + messages;
}

std::vector<std::string> DescribeEach(std::vector<Rule> rules,
                                      std::string (*describe)(const Rule&, const std::string&)) {
  std::vector<std::string> faults;
  for (auto rule = rules.begin(); rule != rules.end(); ++rule) {
    const auto opposite = std::find_if(rule + 1, rules.end(), [&](const Rule& other) {
      return other.action == rule->action && other.from_node == rule->to_node && other.to_node == rule->from_node;
    });
    faults.push_back(describe(*rule, DescribeMessages(*rule, opposite != rules.end())));
    if (opposite != rules.end()) rules.erase(opposite);
  }
  return faults;
}

}  // namespace

Json RuleFields(const Rule& rule) {
  Json fields = Json::object();
  if (!rule.id.empty()) fields["id"] = rule.id;
  if (rule.from_node) fields["from_node"] = *rule.from_node;
  if (rule.to_node) fields["to_node"] = *rule.to_node;
  fields["action"] = ActionName(rule);
  if (const auto* delay = std::get_if<Delay>(&rule.action))
    fields["params"] = {{"delay_ms", JsonNumber(DoubleMs(delay->delay).count())},
                        {"jitter_ms", JsonNumber(DoubleMs(delay->jitter).count())}};
  if (const auto* loss = std::get_if<Loss>(&rule.action)) fields["params"] = {{"loss_rate", JsonNumber(loss->rate)}};
  return fields;
}

std::vector<std::string> DescribeFaults(std::vector<Rule> rules) {
  return DescribeEach(std::move(rules), DescribeEffect);
}

std::vector<std::string> DescribeEndedFaults(std::vector<Rule> rules) {
  return DescribeEach(std::move(rules), DescribeEndedEffect);
}

std::string ToJson(absl::Span<const Rule> rules) { return Dump(JsonArray(rules, RuleFields)); }

absl::StatusOr<RequestedFaults> ParseFaults(const std::string& body, absl::Span<const NodeId> nodes) {
  StrictJsonDocument document(body);
  RequestedFaults faults;
  for (const JsonObject& rule : document.object().Get<std::vector<JsonObject>>("rules")) {
    faults.rules.push_back(ReadRule(rule, nodes));
  }
  faults.lifetime = ReadLifetime(document.object());
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return faults;
}

FaultLifetime ReadLifetime(const JsonObject& object) {
  if (!object.Find<int64_t>("for_ms")) return std::nullopt;
  return std::chrono::milliseconds(object.GetInRange<int64_t>("for_ms", 1, kMaxFaultLifetime.count()));
}

Delay ReadDelay(const JsonObject& object) {
  const double max_ms = DoubleMs(kMaxRuleDelay).count();
  const DoubleMs delay(object.GetInRange<double>("delay_ms", 0, max_ms)),
      jitter(object.GetInRange<double>("jitter_ms", 0, max_ms, 0));
  return {.delay = std::chrono::duration_cast<Duration>(delay), .jitter = std::chrono::duration_cast<Duration>(jitter)};
}

NodeId ReadNode(const JsonObject& object, std::string_view field, absl::Span<const NodeId> nodes) {
  NodeId node = object.Get<std::string>(field);
  if (std::find(nodes.begin(), nodes.end(), node) == nodes.end()) {
    object.Fail(field, absl::StrCat("names no node of this cluster: \"", node, "\""));
  }
  return node;
}

}  // namespace raftly
