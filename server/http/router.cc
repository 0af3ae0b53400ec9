#include "server/http/router.h"

#include <algorithm>
#include <utility>

#include "base/json_writer.h"

namespace raftly {
namespace {

constexpr std::string_view kIdSegment = "{id}";

}  // namespace

bool RouteMatches(std::string_view route, std::string_view path) {
  if (route.size() > 1 && route.back() == '/') return path.starts_with(route);
  const size_t id_at = route.find(kIdSegment);
  if (id_at == route.npos) return route == path;
  if (!path.starts_with(route.substr(0, id_at))) return false;
  const std::string_view id = IdInPath(route, path);
  return !id.empty() && path.substr(id_at + id.size()) == route.substr(id_at + kIdSegment.size());
}

std::string_view IdInPath(std::string_view route, std::string_view path) {
  path.remove_prefix(route.find(kIdSegment));
  return path.substr(0, path.find('/'));
}

void Router::Add(std::string_view method, std::string_view path, HttpHandler handler, AcceptedInput accepted) {
  Add(path, {std::string(method), std::move(handler), std::move(accepted)});
}

void Router::AddPriority(std::string_view method, std::string_view path, SyncHttpHandler function,
                         AcceptedInput accepted) {
  Add(path, {std::string(method), NonBlocking(std::move(function)), std::move(accepted), true});
}

void Router::Add(std::string_view path, Method method) {
  auto route = std::find_if(routes_.begin(), routes_.end(), [&](const Route& one) { return one.path == path; });
  if (route == routes_.end()) route = routes_.insert(routes_.end(), Route{std::string(path), {}});
  route->methods.push_back(std::move(method));
}

const Router::Route* Router::Find(std::string_view path) const {
  for (const Route& route : routes_) {
    if (RouteMatches(route.path, path)) return &route;
  }
  return nullptr;
}

// HEAD requests use the GET handler. The connection then sends only the headers.
const Router::Method* Router::Find(const Route& route, std::string_view method) {
  if (method == "HEAD") method = "GET";
  for (const Method& one : route.methods) {
    if (one.name == method) return &one;
  }
  return nullptr;
}

bool Router::IsNonBlocking(const HttpRequest& request) const {
  const Route* route = Find(request.path());
  const Method* method = route == nullptr ? nullptr : Find(*route, request.method);
  return method != nullptr && method->non_blocking;
}

bool Router::HasHandler(const HttpRequest& request) const {
  const Route* route = Find(request.path());
  return route != nullptr && Find(*route, request.method) != nullptr;
}

std::string_view Router::MatchedRoute(const HttpRequest& request) const {
  const Route* route = Find(request.path());
  return route == nullptr ? std::string_view() : std::string_view(route->path);
}

std::vector<std::string> Router::paths() const {
  std::vector<std::string> paths;
  for (const Route& route : routes_) paths.push_back(route.path);
  return paths;
}

void Router::Dispatch(const HttpRequest& request, HttpResponder reply) const {
  const Route* route = Find(request.path());
  if (route == nullptr) {
    return reply({.status = 404, .body = Dump({{"error", "no such path"}, {"unknown_path", true}})});
  }
  if (const Method* method = Find(*route, request.method)) {
    const absl::Status input = CheckInput(request, method->accepted);
    return input.ok() ? method->handler(request, std::move(reply)) : reply(BadRequest(input));
  }
  std::string allowed;
  for (const Method& method : route->methods) {
    allowed += (allowed.empty() ? "" : ", ") + method.name + (method.name == "GET" ? ", HEAD" : "");
  }
  HttpResponse response = ErrorResponse(405, "method not allowed, allowed: " + allowed);
  response.headers.emplace_back("Allow", allowed);
  reply(std::move(response));
}

HttpResponse Router::HandleLocally(const HttpRequest& request) const {
  return Await(
      [this](const HttpRequest& local_request, HttpResponder reply) { Dispatch(local_request, std::move(reply)); },
      request);
}

}  // namespace raftly
