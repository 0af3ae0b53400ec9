// Lists the host names under which this server may be reached, to prevent DNS rebinding. In that attack, a malicious
// site points its own DNS name at this server, so that its scripts can call the server from a visitor's browser. Such
// requests carry the site's name in their Host header, and are rejected because that name is not listed.
//
//   AllowedHosts hosts({"localhost", "node1:8001"}, {"raftly.example.com", ".cluster.local"});
//   hosts.AllowsHost("RAFTLY.example.com:443")          // any port
//   hosts.AllowsOrigin("https://raftly.example.com")    // a page served through a proxy
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace raftly {

class AllowedHosts {
 public:
  // Allows all hosts.
  AllowedHosts() = default;
  // `own` lists this server's names, which are accepted in the Host header. `others` lists names that are accepted in
  // both the Host and the Origin header. An entry such as ".example.com" matches all subdomains.
  AllowedHosts(const std::vector<std::string>& own, const std::vector<std::string>& others);

  // Whether to accept a request with this Host header. Ignores the port. IP addresses and empty values always pass,
  // because DNS rebinding needs a host name. Every host passes if the constructor's `others` list contains "*".
  bool AllowsHost(std::string_view host) const;
  // Whether web pages from `origin`, such as "https://host:port", may send cross-origin requests. The origin's host
  // must be in the constructor's `others` list. If it is listed with a port, the port must match too. The entry "*"
  // does not allow all origins.
  bool AllowsOrigin(std::string_view origin) const;

  // Whether `text` is a valid host pattern, such as "name", "name:port", ".domain" or "*".
  static bool IsEntry(std::string_view text);

 private:
  struct Entry {
    std::string name;  // host name in lower case
    int port = 0;      // 0: any port
  };
  static Entry Parse(std::string_view entry);
  static bool Matches(const Entry& entry, std::string_view name);

  bool allow_any_host_ = true;
  std::vector<Entry> own_;
  std::vector<Entry> others_;
};

}  // namespace raftly
