#include "base/net/address.h"

#include <arpa/inet.h>

#include <algorithm>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/parse_number.h"

namespace raftly {
namespace {

constexpr size_t kMaxHostBytes = 255;  // RFC 1035

bool IsHostCharacter(char c) { return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_'; }

bool IsIpAddress(int family, const std::string& host) {
  in6_addr bytes{};
  return host.find('\0') == std::string::npos && inet_pton(family, host.c_str(), &bytes) == 1;
}

bool IsNameOrIpv4(const std::string& host) {
  const bool looks_numeric = host.find('.') != host.npos && host.find_first_not_of("0123456789.") == host.npos;
  return looks_numeric ? IsIpAddress(AF_INET, host) : std::all_of(host.begin(), host.end(), IsHostCharacter);
}

// The name of an interface may follow the address, as in "fe80::1%eth0".
bool IsIpv6WithZone(const std::string& host) {
  const size_t percent = host.find('%');
  const std::string zone = percent == host.npos ? "" : host.substr(percent + 1);
  return IsIpAddress(AF_INET6, host.substr(0, percent)) && std::all_of(zone.begin(), zone.end(), IsHostCharacter);
}

}  // namespace

Address SplitAddress(std::string_view text) {
  const size_t colon = text.rfind(':');
  std::string_view host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const auto port = colon == text.npos ? std::nullopt : ParseNumber<uint16_t>(text.substr(colon + 1));
  return {std::string(host), port ? *port : -1};
}

absl::StatusOr<Address> ParseAddress(std::string_view text) {
  Address address = SplitAddress(text);
  const bool has_host = text.starts_with('[') ? IsIpv6WithZone(address.host) : IsNameOrIpv4(address.host);
  if (!has_host || text.find(':') == text.npos) return absl::InvalidArgumentError("want host:port or :port");
  if (address.host.size() > kMaxHostBytes) return absl::InvalidArgumentError("the host is longer than 255 bytes");
  if (address.port > 0) return address;
  const bool is_number = !text.ends_with(':') && text[text.find_last_not_of("0123456789")] == ':';
  return absl::InvalidArgumentError(is_number ? "the port is not between 1 and 65535" : "the port is not a number");
}

std::string CanonicalHost(const std::string& host) {
  in6_addr ip{};
  if (inet_pton(AF_INET6, host.c_str(), &ip) != 1) return absl::AsciiStrToLower(host);
  char text[INET6_ADDRSTRLEN] = {};
  if (IN6_IS_ADDR_V4MAPPED(&ip)) return inet_ntop(AF_INET, &ip.s6_addr[12], text, sizeof text);
  return inet_ntop(AF_INET6, &ip, text, sizeof text);
}

bool IsLoopback(const std::string& host) {
  const std::string name = CanonicalHost(host);
  return name == "localhost" || name == "::1" || (name.starts_with("127.") && IsIpAddress(AF_INET, name));
}

bool IsWildcardHost(const std::string& host) { return CanonicalHost(host).find_first_not_of("0.:") == host.npos; }

std::string ToString(const Address& address) {
  const bool brackets = address.host.find(':') != std::string::npos;
  return absl::StrCat(brackets ? "[" : "", address.host, brackets ? "]" : "", ":", address.port);
}

std::string ClientNetwork(const std::string& ip_address) {
  in6_addr ipv6{};
  if (inet_pton(AF_INET6, ip_address.c_str(), &ipv6) != 1) return ip_address;
  std::fill_n(&ipv6.s6_addr[8], 8, 0);
  char text[INET6_ADDRSTRLEN] = {};
  inet_ntop(AF_INET6, &ipv6, text, sizeof text);
  return text;
}

}  // namespace raftly
