// Maps methods and paths to handlers.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/http/accepted_input.h"
#include "server/http/http_application.h"
#include "server/http/http_handler.h"

namespace raftly {

// Whether a request for `path` matches `route`. A route that ends in '/', such as "/keys/", matches every path that
// begins with it. In a route such as "/api/leases/{id}", "{id}" matches one segment that is not empty. All other
// routes, and the root route "/", require an exact match.
bool RouteMatches(std::string_view route, std::string_view path);
// Returns the segment of `path` that stands for "{id}" in `route`, still percent-encoded. Requires: the two match.
std::string_view IdInPath(std::string_view route, std::string_view path);

// Add all routes before the server starts. After that, the router does not change and is thread-safe.
class Router : public HttpApplication {
 public:
  // Adds a handler. A `path` ending in '/', except "/" itself, matches all paths below it. A GET handler also serves
  // HEAD. A request that changes something reaches the handler only if it contains no other input than `accepted`.
  void Add(std::string_view method, std::string_view path, HttpHandler handler, AcceptedInput accepted = {});
  // Adds a handler for health checks, status or metrics. Such requests are answered even if there are too many
  // connections. `function` must not block (see NonBlocking).
  void AddPriority(std::string_view method, std::string_view path, SyncHttpHandler function,
                   AcceptedInput accepted = {});

  // Passes the request to its handler. Replies 404 if the path is unknown, 405 if the path does not support the
  // method, and 400 if the handler does not accept the input.
  void Handle(HttpRequest& request, HttpResponder reply) const override { Dispatch(request, std::move(reply)); }
  // Like Handle, for requests from within this process. Waits for the response, and runs blocking handlers on the
  // calling thread.
  HttpResponse HandleLocally(const HttpRequest& request) const;
  // Whether the request goes to a handler that replies immediately, that is, one registered with AddPriority().
  bool IsNonBlocking(const HttpRequest& request) const override;
  // Whether a handler exists for the request's path and method.
  bool HasHandler(const HttpRequest& request) const;
  // The route that matches the request's path, as it was given to Add; empty if there is none.
  std::string_view MatchedRoute(const HttpRequest& request) const;
  std::vector<std::string> paths() const;

 private:
  struct Method {
    std::string name;
    HttpHandler handler;
    AcceptedInput accepted;
    bool non_blocking = false;
  };
  struct Route {
    std::string path;
    std::vector<Method> methods;
  };

  void Add(std::string_view path, Method method);
  void Dispatch(const HttpRequest& request, HttpResponder reply) const;
  const Route* Find(std::string_view path) const;
  static const Method* Find(const Route& route, std::string_view method);

  std::vector<Route> routes_;
};

}  // namespace raftly
