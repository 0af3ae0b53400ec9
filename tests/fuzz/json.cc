// Fuzzes the parsers of JSON request bodies: general documents, network fault rules and timings. Every accepted input
// must stay the same when it is serialized and parsed again.
#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/json.h"
#include "base/utf8.h"
#include "raftly/advanced/check.h"
#include "server/api/chaos/chaos_rules.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/config_api.h"
#include "server/http/router.h"
#include "tests/fuzz/targets.h"

namespace raftly::fuzz {
namespace {

bool IsText(const absl::Status& status) { return !status.message().empty() && IsUtf8(std::string(status.message())); }

using Fields = std::vector<std::pair<std::string_view, std::string_view>>;

// Checks that JsonDocument's fast parser agrees with its general parser. Adding a null field to the
// input forces the general parser.
void CheckFastPath(const Fields& fields, std::string_view input) {
  const std::string text = "{\"added\":null," + std::string(input.substr(input.find('{') + 1));
  JsonDocument document(text);
  Fields others = document.object().fields();
  if (document.ok()) others.erase(others.begin());
  RAFTLY_CHECK(others == fields, "the fast path and the general parser give different fields");
}

void CheckStrings(const Fields& fields) {
  std::string text = "{\"added\":\"\"";
  for (const auto& [name, value] : fields) text += "," + JsonString(name) + ":" + JsonString(value);
  text += '}';
  JsonDocument document(text);
  Fields again = document.object().fields();
  RAFTLY_CHECK(document.ok(), "a document with encoded strings is rejected");
  again.erase(again.begin());
  RAFTLY_CHECK(again == fields, "decoding encoded strings gives different ones");
}

// Compares the reader and the writer of strings with nlohmann's. The letters put the start of `input` on the edge of a
// piece (kPieceBytes in base/json.cc).
void CheckAgainstNlohmann(std::string_view input) {
  const std::string inner = "\\n" + std::string(500 + input.size() % 16, 'x') + std::string(input);
  if (IsUtf8(inner)) RAFTLY_CHECK(JsonString(inner) == nlohmann::json(inner).dump(), "nlohmann writes other bytes");
  const auto expected = nlohmann::json::parse('"' + inner + '"', nullptr, /*allow_exceptions=*/false);
  const std::string text = R"({"s":")" + inner + R"("})";
  JsonDocument document(text);
  const Fields fields = document.object().fields();
  // nlohmann takes a zero byte after a value for the end of the document.
  if (expected.is_string() && input.find('\0') == input.npos)
    RAFTLY_CHECK(fields == Fields({{"s", expected.get_ref<const std::string&>()}}), "nlohmann reads another string");
  RAFTLY_CHECK(!document.ok() || nlohmann::json::accept(text), "nlohmann rejects a document that we accept");
}

void CheckRules(const std::string& body) {
  static const std::vector<NodeId> nodes = {"node1", "node2", "node3"};
  const auto faults = ParseFaults(body, nodes);
  if (!faults.ok()) {
    RAFTLY_CHECK(IsText(faults.status()), "an error message is empty or not valid UTF-8");
    return;
  }
  const std::string written = ToJson(faults->rules);
  const auto again = ParseFaults("{\"rules\":" + written + "}", nodes);
  RAFTLY_CHECK(again.ok() && again->rules.size() == faults->rules.size(), "written rules cannot be parsed");
  RAFTLY_CHECK(ToJson(again->rules) == written, "writing and parsing rules gives different ones");
}

class Nobody : public PeerClientInterface {
 public:
  PeerResponse Call(const NodeId&, const HttpRequest&, std::chrono::milliseconds) override {
    return {PeerResponse::Outcome::kNotSent, {}, "the peer is unreachable"};
  }
};

// Sends `body` to POST /api/config. If the server accepts it, posting the response body back must succeed and give the
// same result.
void CheckTimings(const std::string& body) {
  static Nobody peers;
  static FanOut alone(
      "node1", {}, [](const HttpRequest&) { return HttpResponse(); }, peers);
  Timings timings;
  ConfigApi api(
      "node1", timings, [&](Timings changed) { timings = changed; }, alone);
  Router router;
  api.Register(router);
  const HttpResponse answer = router.HandleLocally({.method = "POST", .target = "/api/config", .body = body});
  RAFTLY_CHECK(answer.status == 200 || answer.status == 400, "an invalid body must get status 400");
  RAFTLY_CHECK(JsonDocument(answer.body).ok(), "a response is not valid JSON");
  RAFTLY_CHECK(answer.status == 200 || timings == Timings(), "a rejected request changed the timings");
  RAFTLY_CHECK(timings.heartbeat < timings.election_timeout,
               "the heartbeat interval must be shorter than the election timeout");
  if (answer.status != 200) return;
  // A request cannot name a node.
  const std::string only_timings = "{" + answer.body.substr(answer.body.find(',') + 1);
  const HttpResponse again = router.HandleLocally({.method = "POST", .target = "/api/config", .body = only_timings});
  RAFTLY_CHECK(again.status == 200 && again.body == answer.body,
               "the response with the timings is not accepted as a request");
}

}  // namespace

void FuzzJson(std::string_view input) {
  CheckAgainstNlohmann(input);
  JsonDocument document(input);
  const Fields fields = document.object().fields();
  RAFTLY_CHECK(document.ok() || IsText(document.status()), "an error message is empty or not valid UTF-8");
  if (!document.ok()) return;
  const bool added =
      std::any_of(fields.begin(), fields.end(), [](const auto& field) { return field.first == "added"; });
  if (!fields.empty() && !added) {
    CheckFastPath(fields, input);
    CheckStrings(fields);
  }
  CheckRules(std::string(input));
  CheckTimings(std::string(input));
}

std::vector<std::string> JsonSeeds() {
  return {
      R"({"value":"world"})",
      R"(\"a\\\u00e4\n\u20AC\/)",
      R"({ "value" : "\u00e4\ud83d\ude00\"\\\/\b\f\n\r\t" , "key":"ä" })",
      R"({"a":-12,"b":1.5e-3,"c":true,"d":false,"e":null,"f":[1,[2,{"g":"h"}]],"a":18446744073709551615})",
      (R"({"rules":[{"id":"mine","from_node":"node1","to_node":"node2","action":"delay",)"
       R"("params":{"delay_ms":20,"jitter_ms":5.5}},{"action":"loss","params":{"loss_rate":0.1}},{"action":"drop"}]})"),
      R"({"election_timeout_ms":150,"heartbeat_ms":50.0})",
      R"({"a":{"a":{"a":{"a":{"a":{"a":{"a":{"a":[[[[[[[[{}]]]]]]]]}}}}}}}})",
  };
}

}  // namespace raftly::fuzz
