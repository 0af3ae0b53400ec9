#include <yaml-cpp/yaml.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "tests/compatibility/interface.h"

namespace raftly::compatibility {
namespace {

enum class Sender { kClient, kServer };

// Returns the elements of a YAML list. A single value counts as a list of one, and a missing value as an empty list.
std::set<std::string> Words(const YAML::Node& node) {
  if (!node) return {};
  if (!node.IsSequence()) return {YAML::Dump(node)};
  std::set<std::string> words;
  for (const YAML::Node& word : node) words.insert(YAML::Dump(word));
  return words;
}

std::set<std::string> PossibleValues(const YAML::Node& schema) {
  return Words(schema[schema["const"] ? "const" : "enum"]);
}

// Returns a single line that lists everything a client must send. Added lines count as compatible changes, so with one
// line per name, a new requirement would go unnoticed.
std::string Requires(const std::set<std::string>& names) {
  return "requires " + (names.empty() ? "nothing" : absl::StrJoin(names, ", "));
}

class OpenApiReader {
 public:
  explicit OpenApiReader(const std::string& path) : root_(YAML::LoadFile(path)) {}

  Facts Read() && {
    for (const auto& path : root_["paths"]) {
      for (const auto& method : path.second) {
        if (method.first.Scalar() == "parameters") continue;
        // The files of the web pages and the routes of the lab may change with each version.
        const std::set<std::string> tags = Words(method.second["tags"]);
        if (tags.contains("files") || tags.contains("lab")) continue;
        AddOperation(method.first.Scalar() + " " + path.first.Scalar(), method.second, path.second["parameters"]);
      }
    }
    return std::move(facts_);
  }

 private:
  // Follows a reference such as `$ref: '#/components/schemas/Error'`.
  YAML::Node Resolve(const YAML::Node& node) const {
    if (!node["$ref"]) return node;
    const std::vector<std::string> parts = absl::StrSplit(node["$ref"].Scalar(), '/');
    return Resolve(root_[parts.at(1)][parts.at(2)][parts.at(3)]);
  }

  void Add(const std::string& subject, const std::string& fact) { facts_.insert(absl::StrCat(subject, ": ", fact)); }

  void AddOperation(const std::string& name, const YAML::Node& operation, const YAML::Node& path_parameters) {
    std::set<std::string> required;
    for (const YAML::Node& list : {path_parameters, operation["parameters"]}) {
      for (const YAML::Node& reference : list) {
        const YAML::Node parameter = Resolve(reference);
        const std::string subject = parameter["in"].Scalar() + " " + parameter["name"].Scalar();
        if (parameter["required"].as<bool>(false)) required.insert(subject);
        AddSchema(absl::StrCat(name, " ", subject), parameter["schema"], Sender::kClient);
      }
    }
    if (operation["requestBody"]) {
      const YAML::Node body = Resolve(operation["requestBody"]);
      if (body["required"].as<bool>(false)) required.insert("a body");
      AddContent(name + " body", body["content"], Sender::kClient);
    }
    Add(name, Requires(required));

    if (operation["security"].size() == 0) Add(name, "needs no token");
    for (const YAML::Node& alternative : operation["security"]) {
      for (const auto& scheme : alternative) Add(name, scheme.first.Scalar() + " " + Requires(Words(scheme.second)));
    }
    for (const auto& response : operation["responses"]) {
      const std::string subject = name + " " + response.first.Scalar();
      Add(subject, "is possible");
      // Many operations share the same error responses, so each of those is described once, under its own name.
      const std::string shared = response.second["$ref"].as<std::string>("");
      AddResponse(shared.empty() ? subject : "response " + shared.substr(shared.rfind('/') + 1),
                  Resolve(response.second));
    }
  }

  void AddResponse(const std::string& subject, const YAML::Node& response) {
    for (const auto& header : response["headers"]) Add(subject, "has the header " + header.first.Scalar());
    if (!response["x-unstable"].as<bool>(false)) return AddContent(subject, response["content"], Sender::kServer);
    for (const auto& type : response["content"]) Add(subject, "is " + type.first.Scalar());
  }

  void AddContent(const std::string& subject, const YAML::Node& content, Sender sender) {
    for (const auto& type : content) {
      Add(subject, "is " + type.first.Scalar());
      for (const char* key : {"schema", "x-event-schema"}) AddSchema(subject + " $", type.second[key], sender);
    }
  }

  void AddSchema(const std::string& subject, const YAML::Node& reference, Sender sender) {
    if (!reference || !reference.IsMap()) return;
    const YAML::Node schema = Resolve(reference);
    for (const char* keyword : {"type", "default", "minimum", "maximum", "maxLength", "maxItems"}) {
      for (const std::string& word : Words(schema[keyword])) Add(subject, absl::StrCat(keyword, " ", word));
    }
    for (const std::string& value : PossibleValues(schema)) Add(subject, "may be " + value);
    if (sender == Sender::kServer) {
      for (const std::string& field : Words(schema["required"])) Add(absl::StrCat(subject, ".", field), "is present");
    } else if (schema["properties"]) {
      Add(subject, Requires(Words(schema["required"])));
    }
    for (const auto& field : schema["properties"]) {
      AddSchema(subject + "." + field.first.Scalar(), field.second, sender);
    }
    AddSchema(subject + ".*", schema["additionalProperties"], sender);
    AddSchema(subject + "[]", schema["items"], sender);
    for (const char* keyword : {"allOf", "anyOf", "oneOf"}) {
      for (const YAML::Node& part : schema[keyword]) {
        for (const std::string& variant : VariantsOf(part)) AddSchema(subject + variant, part, sender);
      }
    }
  }

  // Returns "<log>" and "<chaos>" for a schema whose field `type` is "log" or "chaos". Returns one empty string for a
  // schema without such a field.
  std::set<std::string> VariantsOf(const YAML::Node& reference) const {
    std::set<std::string> variants;
    const YAML::Node schema = Resolve(reference);
    for (const auto& field : schema["properties"]) {
      if (field.first.Scalar() != "type") continue;
      for (const std::string& value : PossibleValues(field.second)) variants.insert("<" + value + ">");
    }
    if (variants.empty()) variants.insert("");
    return variants;
  }

  const YAML::Node root_;
  Facts facts_;
};

}  // namespace

Facts HttpFacts(const std::string& path) { return OpenApiReader(path).Read(); }

}  // namespace raftly::compatibility
