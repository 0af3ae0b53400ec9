#include "tests/cluster/support/openapi_spec.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cctype>

#include "absl/strings/str_cat.h"

namespace raftly::test {
namespace {

using Json = OpenApiSpec::Json;

// Converts YAML to JSON. Unquoted values become numbers, booleans or null if possible, and all others become strings.
Json ToJson(const YAML::Node& node) {
  if (node.IsMap()) {
    Json object = Json::object();
    for (const auto& member : node) object[member.first.as<std::string>()] = ToJson(member.second);
    return object;
  }
  if (node.IsSequence()) {
    Json array = Json::array();
    for (const YAML::Node& item : node) array.push_back(ToJson(item));
    return array;
  }
  if (!node.IsScalar()) return nullptr;
  const Json plain = node.Tag() == "?" ? Json::parse(node.Scalar(), nullptr, false) : Json(Json::value_t::discarded);
  return plain.is_primitive() && !plain.is_string() ? plain : Json(node.Scalar());
}

std::string Upper(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(), [](unsigned char c) { return std::toupper(c); });
  return text;
}

// Whether the server's `route` serves a documented path. The route is the path itself, or a prefix such as "/keys/" for
// "/keys/{key}", or a file such as "/assets/lab.js" for "/assets/{file}".
bool Matches(const std::string& described, const std::string& route) {
  if (route == described) return true;
  const size_t parameter = described.find('{');
  return described.ends_with('}') && route.find('{') == route.npos && route.starts_with(described.substr(0, parameter));
}

std::string TextOf(const Json& value) { return value.is_string() ? value.get<std::string>() : value.dump(); }

bool HasType(const std::string& type, const Json& value) {
  if (type == "integer") return value.is_number_integer();
  if (type == "number") return value.is_number();
  return value.type_name() == type;
}

// Checks `value` against one JSON Schema rule. For example, in "minimum": 1, `keyword` is "minimum" and `limit` is 1.
// Returns the error, or "" if there is none. Does not descend into objects or arrays.
std::string CheckScalar(const std::string& keyword, const Json& limit, const Json& value) {
  if (keyword == "type" && !HasType(limit, value)) return "is not of type " + TextOf(limit);
  if (keyword == "const" && value != limit) return "is not " + limit.dump();
  if (keyword == "enum" && std::find(limit.begin(), limit.end(), value) == limit.end())
    return "is none of " + limit.dump();
  if (keyword == "minimum" && value < limit) return "is below " + limit.dump();
  if (keyword == "maximum" && value > limit) return "is above " + limit.dump();
  if (keyword == "exclusiveMinimum" && value <= limit) return "is not above " + limit.dump();
  if (keyword == "minLength" && value.get<std::string>().size() < limit) return "is too short";
  return "";
}

}  // namespace

const OpenApiSpec& ServerApiSpec() {
  static const OpenApiSpec description(ReadFile(RAFTLY_TEST_SOURCE_DIR "/../../server/api/openapi.yaml"));
  return description;
}

OpenApiSpec::OpenApiSpec(const std::string& yaml) : document_(ToJson(YAML::Load(yaml))) {
  for (const auto& [path, item] : document_.at("paths").items()) {
    for (const char* method : {"get", "put", "post", "delete", "patch", "options"}) {
      if (item.contains(method)) operations_.push_back(MakeOperation(path, method, item));
    }
  }
}

const Json& OpenApiSpec::Resolve(const Json& node) const {
  if (!node.contains("$ref")) return node;
  return document_.at(Json::json_pointer(node["$ref"].get<std::string>().substr(1)));
}

OpenApiSpec::Operation OpenApiSpec::MakeOperation(const std::string& path, const std::string& method,
                                                  const Json& item) const {
  const Json& described = item.at(method);
  Operation operation{
      .method = Upper(method), .path = path, .target = path, .body = {}, .security = {}, .responses = {}};
  std::string query;
  for (const Json& parameters :
       {item.value("parameters", Json::array()), described.value("parameters", Json::array())}) {
    for (const Json& reference : parameters) {
      const Json& parameter = Resolve(reference);
      if (!parameter.contains("example")) continue;
      const std::string value = TextOf(parameter["example"]);
      const std::string name = "{" + TextOf(parameter["name"]) + "}";
      const size_t location = operation.target.find(name);
      if (location != std::string::npos) {
        operation.target.replace(location, name.size(), value);
      } else {
        query += (query.empty() ? "?" : "&") + TextOf(parameter["name"]) + "=" + value;
      }
    }
  }
  operation.target += query;
  operation.security = described.value("security", Json());
  if (described.contains("requestBody")) {
    operation.body = Resolve(described["requestBody"]).at("content").at("application/json").at("example").dump();
  }
  for (const auto& [status, response] : described.at("responses").items()) {
    operation.responses[status] = Resolve(response);
  }
  return operation;
}

std::set<std::string> OpenApiSpec::paths() const {
  std::set<std::string> paths;
  for (const Operation& operation : operations_) paths.insert(operation.path);
  return paths;
}

std::set<std::string> OpenApiSpec::schema_names() const {
  std::set<std::string> names;
  for (const auto& [name, schema] : document_.at("components").at("schemas").items()) names.insert(name);
  return names;
}

std::set<std::string> OpenApiSpec::PathsOf(const std::string& route) const {
  std::set<std::string> all = paths();
  std::erase_if(all, [&](const std::string& described) { return !Matches(described, route); });
  return all;
}

std::set<std::string> OpenApiSpec::MethodsOf(const std::string& path) const {
  std::set<std::string> methods;
  for (const Operation& operation : operations_) {
    if (operation.path != path) continue;
    methods.insert(operation.method);
    if (operation.method == "GET") methods.insert("HEAD");
  }
  return methods;
}

std::string OpenApiSpec::CheckResponse(const Operation& operation, const Answer& answer) const {
  const std::string status = std::to_string(answer.status);
  if (!operation.Describes(answer.status)) return "status " + status + " is not described: " + answer.body;
  const Json& response = operation.responses.at(status);
  const Json headers = response.value("headers", Json::object());
  for (const auto& [name, header] : headers.items()) {
    std::string lower = name;
    std::transform(lower.begin(), lower.end(), lower.begin(), [](unsigned char c) { return std::tolower(c); });
    if (header.value("required", true) && answer.Header(lower).empty()) return "no header " + name;
  }
  if (!response.contains("content")) return answer.body.empty() ? "" : "an unexpected body: " + answer.body;
  const std::string type = answer.Header("content-type").substr(0, answer.Header("content-type").find(';'));
  if (!response["content"].contains(type)) return "Content-Type " + type + " is not described";
  if (type != "application/json") return answer.body.empty() ? "no body" : "";
  const Json body = Json::parse(answer.body, nullptr, false);
  if (body.is_discarded()) return "not JSON: " + answer.body;
  const std::string error_text = Check(response["content"][type].at("schema"), body, "$");
  return error_text.empty() ? "" : error_text + " in " + answer.body;
}

std::string OpenApiSpec::CheckSchema(const std::string& name, const Json& value) const {
  return Check(document_.at("components").at("schemas").at(name), value, "$");
}

std::string OpenApiSpec::Check(const Json& reference, const Json& value, const std::string& where) const {
  static const std::set<std::string> silent = {"description", "default", "example", "format", "pattern"};
  static const std::set<std::string> scalar = {"type",     "const", "enum", "minimum", "maximum", "exclusiveMinimum",
                                               "minLength"};
  static const std::set<std::string> nested = {"required", "properties", "additionalProperties", "items", "oneOf"};
  const Json& schema = Resolve(reference);
  // Check the type first, because the other checks rely on it.
  if (schema.contains("type")) {
    const std::string wrong = CheckScalar("type", schema["type"], value);
    if (!wrong.empty()) return absl::StrCat(where, " ", wrong);
  }
  for (const auto& [keyword, limit] : schema.items()) {
    if (silent.contains(keyword) || nested.contains(keyword)) continue;
    if (!scalar.contains(keyword)) return absl::StrCat(where, ": the test does not know the keyword ", keyword);
    const std::string wrong = CheckScalar(keyword, limit, value);
    if (!wrong.empty()) return absl::StrCat(where, " ", wrong);
  }
  if (schema.contains("oneOf")) return CheckOneOf(schema["oneOf"], value, where);
  if (value.is_object()) return CheckObject(schema, value, where);
  if (!value.is_array() || !schema.contains("items")) return "";
  for (size_t i = 0; i < value.size(); ++i) {
    std::string wrong = Check(schema["items"], value[i], where + "[" + std::to_string(i) + "]");
    if (!wrong.empty()) return wrong;
  }
  return "";
}

std::string OpenApiSpec::CheckObject(const Json& schema, const Json& value, const std::string& where) const {
  for (const Json& name : schema.value("required", Json::array())) {
    if (!value.contains(name)) return where + "." + TextOf(name) + " is missing";
  }
  const Json properties = schema.value("properties", Json::object());
  // The document lets responses have further fields, because later versions may add some. This version must describe
  // all of its own, so a schema that lists properties counts as closed.
  const Json others = schema.value("additionalProperties", Json(!schema.contains("properties")));
  for (const auto& [name, member] : value.items()) {
    const std::string location = absl::StrCat(where, ".", name);
    std::string wrong;
    if (properties.contains(name)) {
      wrong = Check(properties[name], member, location);
    } else if (others.is_object()) {
      wrong = Check(others, member, location);
    } else if (others == false) {
      wrong = location + " is not described";
    }
    if (!wrong.empty()) return wrong;
  }
  return "";
}

std::string OpenApiSpec::CheckOneOf(const Json& schemas, const Json& value, const std::string& where) const {
  std::string errors;
  int matches = 0;
  for (const Json& schema : schemas) {
    const std::string error_text = Check(schema, value, where);
    if (error_text.empty()) ++matches;
    errors += "\n  " + error_text;
  }
  if (matches == 1) return "";
  return where + " matches " + std::to_string(matches) + " of the alternatives:" + errors;
}

}  // namespace raftly::test
