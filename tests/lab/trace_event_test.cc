#include "chaos/trace/trace_event.h"

#include <fstream>
#include <iterator>
#include <map>
#include <regex>
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace raftly {
namespace {

// For each field of an event: "number", "boolean", "string" or "structured".
using JsonTypes = std::map<std::string, std::string>;

std::string TypeScriptSource() {
  std::ifstream file(RAFTLY_TEST_SOURCE_DIR "/../../web/src/api/traceEvents.ts");
  return {std::istreambuf_iterator<char>(file), {}};
}

std::vector<std::smatch> MatchesIn(const std::string& text, const std::string& pattern) {
  const std::regex expression(pattern);
  return {std::sregex_iterator(text.begin(), text.end(), expression), std::sregex_iterator()};
}

// Returns the right side of the TypeScript alias `name`, or `name` itself if there is no such alias.
std::string Resolved(const std::string& source, const std::string& name) {
  const size_t at = source.find("type " + name + " =");
  return at == source.npos ? name : source.substr(at, source.find(';', at) - at);
}

std::string JsonTypeOfTypeScript(const std::string& type) {
  if (type == "number" || type == "boolean") return type;
  return type.find_first_of("[<") == type.npos ? "string" : "structured";
}

std::map<std::string, JsonTypes> EventsOfTypeScript() {
  const std::string source = TypeScriptSource();
  std::map<std::string, JsonTypes> events;
  for (const std::smatch& event : MatchesIn(source, R"(\n  (\w+): \{([^}]*)\};)")) {
    JsonTypes& types = events[event[1]];
    const std::string fields = event[2];
    for (const std::smatch& one : MatchesIn(fields, R"((\w+)\??: ([^;]*[^; ]))"))
      types[one[1]] = JsonTypeOfTypeScript(Resolved(source, one[2]));
  }
  return events;
}

TEST(TraceEvents, HaveTheSameTypesAndFieldsInTypeScript) {
  std::map<std::string, JsonTypes> others = EventsOfTypeScript();
  for (const EventSchema& schema : AllEventSchemas()) {
    EXPECT_EQ(&SchemaOf(schema.type), &schema) << schema.name << " is not in the order of EventType";
    JsonTypes types;
    for (const auto& [name, example] : schema.fields)
      types[std::string(name)] = example.is_null() || example.is_structured() ? "structured" : example.type_name();
    const auto other = others.extract(std::string(schema.name));
    ASSERT_FALSE(other.empty()) << "TypeScript lacks the event " << schema.name;
    EXPECT_EQ(other.mapped(), types) << schema.name;
  }
  EXPECT_THAT(others, ::testing::IsEmpty()) << "only TypeScript has these events";
}

template <class Enum>
void ExpectSameValues(const char* alias, Enum last) {
  std::set<std::string> ours, theirs;
  for (int value = 0; value <= static_cast<int>(last); ++value)
    ours.insert(nlohmann::ordered_json(static_cast<Enum>(value)).get<std::string>());
  const std::string declaration = Resolved(TypeScriptSource(), alias);
  for (const std::smatch& value : MatchesIn(declaration, "\"(\\w+)\"")) theirs.insert(value[1]);
  EXPECT_EQ(theirs, ours) << alias;
}

TEST(TraceEvents, HaveTheSameReasonsAndKindsInTypeScript) {
  ExpectSameValues("RoleReason", RoleReason::kLeadershipTransfer);
  ExpectSameValues("VoteRejection", VoteRejection::kDiskBusy);
  ExpectSameValues("Cause", SimObserver::Cause::kCorruptData);
  ExpectSameValues("EntryKind", EntryKind::kJointMembers);
}

}  // namespace
}  // namespace raftly
