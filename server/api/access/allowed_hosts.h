// The host names under which this server may be reached. They protect against DNS rebinding, where the DNS name of a
// malicious web page points to this server: the browser's request then contains the page's host name and is rejected.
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
  // `own` lists this server's names. `others` lists additional names, which are accepted in both the Host and the
  // Origin header. An entry such as ".example.com" matches all subdomains. "*" in `others` matches every Host, but no
  // Origin. Ports are compared only for Origin.
  AllowedHosts(const std::vector<std::string>& own, const std::vector<std::string>& others);

  // Checks a Host header. IP addresses are always allowed, because DNS rebinding needs a host name. An empty value is
  // allowed too, because browsers never send one.
  bool AllowsHost(std::string_view host) const;
  // Whether web pages from `origin`, such as "https://host:port", may send cross-origin requests. Only the hosts in the
  // constructor's `others` list may do so.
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
