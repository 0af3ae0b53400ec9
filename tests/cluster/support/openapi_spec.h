// Parses an OpenAPI document, lists its operations, and checks responses against its schemas.
//
//   OpenApiSpec description(yaml);
//   for (const auto& operation : description.operations()) {
//     const Answer answer = Ask(port, operation.method, operation.target, operation.body);
//     EXPECT_EQ(description.CheckResponse(operation, answer), "");
//   }
#pragma once

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {

class OpenApiSpec {
 public:
  using Json = nlohmann::json;

  struct Operation {
    std::string method;
    std::string path;    // for example "/keys/{key}"
    std::string target;  // request path and query, filled in with the document's example values
    std::string body;    // example body as JSON; empty if the operation has no body
    Json security;       // the operation's `security` field in the OpenAPI document
    Json responses;      // documented responses by status, with all references resolved

    bool Describes(int status) const { return responses.contains(std::to_string(status)); }
    std::string name() const { return method + " " + path; }
  };

  // Throws an exception if `yaml` is not valid YAML.
  explicit OpenApiSpec(const std::string& yaml);

  const std::vector<Operation>& operations() const { return operations_; }
  std::set<std::string> paths() const;
  std::set<std::string> schema_names() const;
  // Returns the documented paths that a route of the server handles. For example, the route "/keys/" handles
  // "/keys/{key}".
  std::set<std::string> PathsOf(const std::string& route) const;
  // Returns the HTTP methods that the server's Allow header must list for `path`.
  std::set<std::string> MethodsOf(const std::string& path) const;

  // Returns how a response deviates from the OpenAPI document, or "" if it conforms. An undocumented status is a
  // deviation.
  std::string CheckResponse(const Operation& operation, const Answer& answer) const;
  // Returns how a JSON value deviates from the schema `name` of the OpenAPI document, or "" if it conforms.
  std::string CheckSchema(const std::string& name, const Json& value) const;

 private:
  const Json& Resolve(const Json& node) const;
  Operation MakeOperation(const std::string& path, const std::string& method, const Json& item) const;
  std::string Check(const Json& reference, const Json& value, const std::string& where) const;
  std::string CheckObject(const Json& schema, const Json& value, const std::string& where) const;
  std::string CheckOneOf(const Json& schemas, const Json& value, const std::string& where) const;

  const Json document_;
  std::vector<Operation> operations_;
};

// Returns the parsed server/api/openapi.yaml.
const OpenApiSpec& ServerApiSpec();

}  // namespace raftly::test
