#include "base/net/port_owner.h"

#include <arpa/inet.h>
#include <glob.h>
#include <netinet/in.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"

namespace raftly {
namespace {

// A socket address in the hexadecimal notation of /proc/net/tcp.
struct HexAddress {
  std::string host;
  std::string port;

  bool is_wildcard() const { return host.find_first_not_of('0') == std::string::npos; }
  bool ConflictsWith(const HexAddress& other) const {
    return port == other.port && (is_wildcard() || other.is_wildcard() || host == other.host);
  }
};

HexAddress ToHex(const sockaddr& address) {
  if (address.sa_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(address);
    return {absl::StrFormat("%08X", v4.sin_addr.s_addr), absl::StrFormat("%04X", ntohs(v4.sin_port))};
  }
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(address);
  HexAddress hex{.host = {}, .port = absl::StrFormat("%04X", ntohs(v6.sin6_port))};
  for (const uint32_t word : std::bit_cast<std::array<uint32_t, 4>>(v6.sin6_addr))
    absl::StrAppendFormat(&hex.host, "%08X", word);
  return hex;
}

struct ListeningSocket {
  std::string user_id;
  std::string inode;
};

std::optional<ListeningSocket> FindListeningSocket(const HexAddress& wanted) {
  constexpr size_t kAddressColumn = 1, kStateColumn = 3, kUserColumn = 7, kInodeColumn = 9;
  constexpr char kListening[] = "0A";
  // The systemd unit hides /proc/net, but not /proc/self/net.
  for (const char* path : {"/proc/self/net/tcp", "/proc/self/net/tcp6"}) {
    std::ifstream table(path);
    for (std::string line; std::getline(table, line);) {
      const std::vector<std::string> columns = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (columns.size() <= kInodeColumn || columns[kStateColumn] != kListening) continue;
      const std::pair<std::string, std::string> local = absl::StrSplit(columns[kAddressColumn], ':');
      if (wanted.ConflictsWith({local.first, local.second})) return {{columns[kUserColumn], columns[kInodeColumn]}};
    }
  }
  return std::nullopt;
}

// Returns the folder in /proc of a process that has the socket open, or nullopt if no such process is visible.
std::optional<std::filesystem::path> FindProcess(const ListeningSocket& socket) {
  const std::string target = absl::StrCat("socket:[", socket.inode, "]");
  std::optional<std::filesystem::path> process;
  glob_t descriptors{};
  glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, nullptr, &descriptors);
  for (size_t i = 0; i < descriptors.gl_pathc && !process; ++i) {
    const std::filesystem::path descriptor = descriptors.gl_pathv[i];
    std::error_code ignored;
    if (std::filesystem::read_symlink(descriptor, ignored) == target) process = descriptor.parent_path().parent_path();
  }
  globfree(&descriptors);
  return process;
}

}  // namespace

std::string DescribePortOwner(const sockaddr& address) {
  const auto socket = FindListeningSocket(ToHex(address));
  if (!socket) return {};
  const auto process = FindProcess(*socket);
  if (!process) return absl::StrCat("a process of user ", socket->user_id, " (sudo ss -ltnp names it)");
  const std::string pid = process->filename();
  if (pid == std::to_string(getpid())) return kThisProcess;
  std::string name;
  std::getline(std::ifstream(*process / "comm"), name);
  return absl::StrCat(name, " (pid ", pid, ")");
}

}  // namespace raftly
