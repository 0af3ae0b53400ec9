#include "server/api/assets.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "server/http/engine/request_head.h"

namespace raftly {
namespace {

std::string_view ContentType(std::string_view name) {
  static constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
      {".html", "text/html; charset=utf-8"},
      {".js", "text/javascript; charset=utf-8"},
      {".css", "text/css; charset=utf-8"},
      {".md", "text/plain; charset=utf-8"},
      {".svg", "image/svg+xml"},
      {".png", "image/png"},
      {".ico", "image/x-icon"},
      {".json", "application/json"},
      {".woff2", "font/woff2"},
      {".yaml", "application/yaml; charset=utf-8"}};
  for (const auto& [end, type] : kTypes) {
    if (name.ends_with(end)) return type;
  }
  return "application/octet-stream";
}

// Returns the Content-Security-Policy for a file, or "" if the file is neither a page nor the script of a worker.
std::string PolicyFor(std::string_view name) {
  // The lab's worker gets its WebAssembly module from the page, so the worker needs no network.
  if (name.starts_with("assets/engine-") && name.ends_with(".js")) {
    return "default-src 'none'; script-src 'wasm-unsafe-eval'";
  }
  if (!name.ends_with(".html")) return {};
  // A page may connect only to its own server, and may run only scripts from that server.
  const std::string policy =
      "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'";
  // Other sites may embed the lab, because no click in the lab affects the cluster.
  return name.starts_with("lab") ? policy : policy + "; frame-ancestors 'none'";
}

// The page at /lab/NAME finds its files by relative links, which miss them from a deeper path such as /lab/NAME/.
// Returns the way from such a path to /lab/NAME. It is relative, so that it keeps the prefix of a reverse proxy.
std::optional<std::string> WayUpToPage(std::string_view path) {
  constexpr std::string_view kFolder = "/lab/";
  if (!path.starts_with(kFolder)) return std::nullopt;
  path.remove_prefix(kFolder.size());
  std::string way;
  for (auto depth = std::ranges::count(path, '/'); depth > 0; --depth) way += "../";
  if (way.empty()) return std::nullopt;
  return way.append(path.substr(0, path.find('/')));
}

HttpResponse Serve(const Asset& asset, const HttpRequest& request) {
  if (auto page = WayUpToPage(request.path())) return {.status = 302, .headers = {{"Location", *std::move(page)}}};
  const bool gzip = AcceptsGzip(request.headers);
  HttpResponse response{.content_type = std::string(ContentType(asset.name)),
                        .static_body = gzip ? asset.gzipped : asset.data};
  // The names of files below assets/ change with their content, so browsers may cache these files forever. Browsers
  // must revalidate all other files.
  const bool forever = asset.name.substr(0, 7) == "assets/";
  response.headers = {{"Cache-Control", forever ? "public, max-age=31536000, immutable" : "no-cache"},
                      {"Vary", "Accept-Encoding"},
                      {"X-Content-Type-Options", "nosniff"}};
  if (gzip) response.headers.emplace_back("Content-Encoding", "gzip");
  if (std::string policy = PolicyFor(asset.name); !policy.empty()) {
    response.headers.emplace_back("Content-Security-Policy", std::move(policy));
    response.headers.emplace_back("Referrer-Policy", "no-referrer");
  }
  return response;
}

std::string PathOf(std::string_view name) {
  if (name == "index.html") return "/";
  if (name == "lab.html") return "/lab";
  if (name == "lab/index.html") return "/lab/";  // also serves /lab/NAME, which shows the incident NAME
  if (name == "openapi.yaml") return "/api/openapi.yaml";
  return "/" + std::string(name);
}

void Register(Router& router, const Asset& asset, const std::string& path) {
  const HttpHandler serve = NonBlocking([&asset](const HttpRequest& request) { return Serve(asset, request); });
  router.Add("GET", path, serve, {.ignores_query = true});
}

}  // namespace

void RegisterAssets(Router& router) {
  for (const Asset& asset : EmbeddedAssets()) Register(router, asset, PathOf(asset.name));
}

void RegisterLabAssets(Router& router) {
  for (const Asset& asset : EmbeddedAssets()) {
    if (asset.name == "index.html") continue;
    Register(router, asset, PathOf(asset.name));
    if (asset.name == "lab.html") Register(router, asset, "/");
  }
}

}  // namespace raftly
