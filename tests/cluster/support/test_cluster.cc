#include "tests/cluster/support/test_cluster.h"

#include <arpa/inet.h>
#include <httplib.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <deque>
#include <mutex>
#include <nlohmann/json.hpp>
#include <random>

#include "server/http/client/httplib_versions.h"
#include "server/http/client/sigpipe_blocker.h"

namespace raftly::test {
namespace {

constexpr milliseconds kPollInterval{5};

bool IsFree(int port) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const bool free = bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  close(fd);
  return free;
}

// Hands out ports that no other test program uses. A port is unbound before its server starts and while it is down, so
// IsFree alone would let two programs choose the same one. A program claims a block of ports by binding an abstract
// Unix socket, which the kernel releases when the program ends. free_ports in support.py uses the same names.
class PortBlocks {
 public:
  int Next() {
    const std::lock_guard lock(mutex_);
    while (next_ == end_) TryToClaim(std::uniform_int_distribution<int>(100, 319)(random_) * kPortsPerBlock);
    return next_++;
  }

 private:
  static constexpr int kPortsPerBlock = 100;
  static constexpr size_t kMaxBlocks = 3;  // the tests that got the ports of earlier blocks have ended

  void TryToClaim(int first) {
    const std::string name = "raftly-test-ports-" + std::to_string(first);
    sockaddr_un address{.sun_family = AF_UNIX};
    name.copy(address.sun_path + 1, name.size());
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) std::abort();
    if (bind(fd, reinterpret_cast<sockaddr*>(&address), size) != 0) {
      close(fd);
      return;
    }
    claims_.push_back(fd);
    if (claims_.size() > kMaxBlocks) {
      close(claims_.front());
      claims_.pop_front();
    }
    next_ = first;
    end_ = first + kPortsPerBlock;
  }

  std::mutex mutex_;
  std::mt19937 random_{std::random_device{}()};
  std::deque<int> claims_;
  int next_ = 0;
  int end_ = 0;
};

}  // namespace

std::string Local(int port) { return "127.0.0.1:" + std::to_string(port); }

bool Eventually(const std::function<bool()>& condition, milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  std::mutex mutex;
  std::condition_variable never;
  while (!condition()) {
    if (std::chrono::steady_clock::now() >= deadline) return false;
    std::unique_lock<std::mutex> lock(mutex);
    never.wait_for(lock, kPollInterval);
  }
  return true;
}

std::string Answer::Header(const std::string& lower_case_name) const {
  const auto found = headers.find(lower_case_name);
  return found == headers.end() ? "" : found->second;
}

std::string Answer::Field(const std::string& name) const {
  const auto json = nlohmann::json::parse(body, nullptr, false);
  if (!json.is_object() || !json.contains(name)) return "";
  const auto& field = json[name];
  return field.is_string() ? field.get<std::string>() : field.dump();
}

Answer Ask(int port, const std::string& method, const std::string& path, const std::string& body, milliseconds timeout,
           const std::multimap<std::string, std::string>& headers, const Access& access) {
  const std::string scheme = access.ca_certificates.empty() ? "http://" : "https://";
  httplib::Client client(scheme + access.host + ":" + std::to_string(port), access.certificate, access.key);
  if (!access.ca_certificates.empty()) client.set_ca_cert_path(access.ca_certificates);
  client.set_tcp_nodelay(true);
  client.set_decompress(!headers.contains("Accept-Encoding"));  // some builds of httplib lack gzip
  const SigpipeBlocker no_sigpipe;
  SendPathsAsTheyAre(client);
  client.set_connection_timeout(timeout);
  client.set_read_timeout(timeout);
  client.set_write_timeout(timeout);
  httplib::Request request;
  request.method = method;
  request.path = path;
  request.body = body;
  for (const auto& [name, value] : headers) request.set_header(name, value);
  if (!access.token.empty()) request.set_header("Authorization", "Bearer " + access.token);
  if (!body.empty()) request.set_header("Content-Type", "application/json");
  const httplib::Result result = client.send(request);
  if (!result) return {};
  Answer answer{result->status, result->body, {}};
  for (const auto& [name, value] : result->headers) {
    std::string lower = name;
    std::transform(lower.begin(), lower.end(), lower.begin(), [](unsigned char c) { return std::tolower(c); });
    answer.headers.emplace(lower, value);
  }
  return answer;
}

std::string PercentEncode(std::string_view key) {
  static constexpr char kDigits[] = "0123456789ABCDEF";
  std::string encoded;
  for (const char c : key) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || c == '-' || c == '_' || c == '.' || c == '~' || c == '/') {
      encoded += c;
    } else {
      encoded += {'%', kDigits[byte >> 4], kDigits[byte & 15]};
    }
  }
  return encoded;
}

std::string PutBody(std::string_view value) { return nlohmann::json{{"value", value}}.dump(); }

std::vector<int> FreePorts(size_t count) {
  static PortBlocks blocks;
  std::vector<int> ports;
  while (ports.size() < count) {
    const int port = blocks.Next();
    if (IsFree(port)) ports.push_back(port);
  }
  return ports;
}

std::string ServerBinary() { return RAFTLY_BIN_DIR "/raftly-server"; }
std::string ClientBinary() { return RAFTLY_BIN_DIR "/raftly-client"; }

TestCluster::TestCluster(int nodes, std::vector<std::string> flags)
    : nodes_(nodes), flags_(std::move(flags)), ports_(FreePorts(2 * static_cast<size_t>(nodes) + 1)) {}

std::string TestCluster::DataDirectory(int node) const {
  const auto custom = data_.find(node);
  return custom == data_.end() ? directory_.path() + "/" + Name(node) : custom->second;
}

std::vector<std::string> TestCluster::OwnArguments(int node, const std::vector<std::string>& more) const {
  std::vector<std::string> arguments = {
      ServerBinary(),         "-id",       Name(node),         "-grpc-addr", Local(grpc_port(node)), "-http-addr",
      Local(http_port(node)), "-data-dir", DataDirectory(node)};
  arguments.insert(arguments.end(), flags_.begin(), flags_.end());
  arguments.insert(arguments.end(), more.begin(), more.end());
  return arguments;
}

std::vector<std::string> TestCluster::Arguments(int node, const std::vector<std::string>& more) const {
  std::string peers;
  std::string http_peers;
  for (int other = 1; other <= nodes_; ++other) {
    const std::string comma = http_peers.empty() ? "" : ",";
    http_peers += comma + Name(other) + "=" + Local(http_port(other));
    if (other != node) peers += (peers.empty() ? "" : ",") + Name(other) + "=" + Local(grpc_port(other));
  }
  std::vector<std::string> of_cluster;
  const auto add_unless_given = [&](const std::string& flag, const std::string& list) {
    const auto is_flag = [&](const std::string& word) { return word == flag || word.starts_with(flag + "="); };
    if (!list.empty() && std::ranges::none_of(more, is_flag)) of_cluster.insert(of_cluster.end(), {flag, list});
  };
  add_unless_given("-http-peers", http_peers);
  add_unless_given("-peers", peers);
  of_cluster.insert(of_cluster.end(), more.begin(), more.end());
  return OwnArguments(node, of_cluster);
}

void TestCluster::Run(int node, const std::vector<std::string>& arguments) {
  processes_[node].reset();
  processes_[node] = std::make_unique<Process>(arguments, directory_.path() + "/" + Name(node));
  starting_.insert(node);
}

void TestCluster::Start(int node, const std::vector<std::string>& more) { Run(node, Arguments(node, more)); }

void TestCluster::StartAlone(int node) { Run(node, OwnArguments(node, {})); }

void TestCluster::StartToJoin(int node, int through, std::vector<std::string> more) {
  more.insert(more.end(), {"-join", "http://" + Local(http_port(through))});
  Run(node, OwnArguments(node, more));
}

void TestCluster::StartAll() {
  for (int node = 1; node <= nodes_; ++node) Start(node);
}

void TestCluster::Kill(int node) {
  Signal(node, SIGKILL);
  processes_.at(node)->WaitForExit(kTimeout);
}

std::optional<int> TestCluster::Terminate(int node, milliseconds limit) {
  Signal(node, SIGTERM);
  return processes_.at(node)->WaitForExit(limit);
}

std::string TestCluster::ErrorOutput(int node) const { return ReadFile(directory_.path() + "/" + Name(node) + ".err"); }

Answer TestCluster::Put(int node, std::string_view key, std::string_view value) const {
  return Ask(node, "PUT", "/keys/" + PercentEncode(key), PutBody(value));
}

Answer TestCluster::Get(int node, std::string_view key) const {
  return Ask(node, "GET", "/keys/" + PercentEncode(key));
}

Answer TestCluster::GetStale(int node, std::string_view key) const {
  return Ask(node, "GET", "/keys/" + PercentEncode(key) + "?consistency=stale");
}

Answer TestCluster::Delete(int node, std::string_view key) const {
  return Ask(node, "DELETE", "/keys/" + PercentEncode(key));
}

Answer TestCluster::Ask(int node, const std::string& method, const std::string& path, const std::string& body) const {
  return test::Ask(http_port(node), method, path, body, milliseconds(20'000), {}, access_);
}

Answer TestCluster::Status(int node) const {
  return test::Ask(http_port(node), "GET", "/status", "", milliseconds(2'000), {}, access_);
}

std::optional<int> TestCluster::Leader() const {
  std::optional<int> leader;
  uint64_t highest = 0;
  for (int node = 1; node <= nodes_; ++node) {
    const Answer status = Status(node);
    if (status.Field("state") != "Leader") continue;
    const uint64_t term = std::strtoull(status.Field("term").c_str(), nullptr, 10);
    if (leader && term <= highest) continue;
    leader = node;
    highest = term;
  }
  return leader;
}

bool TestCluster::WaitForLeader() const {
  return Eventually([&] {
    const std::optional<int> leader = Leader();
    if (!leader) return false;
    for (int node = 1; node <= nodes_; ++node) {
      const Answer status = Status(node);
      if (status.status != 0) starting_.erase(node);
      // Keep waiting if this node's process is running but has not responded since it was started.
      if (starting_.contains(node) && processes_.at(node)->running()) return false;
      if (status.status != 0 && status.Field("leader_id") != Name(*leader)) return false;
    }
    return true;
  });
}

bool TestCluster::WaitForMembers() const {
  return Eventually([&] {
    const auto leader = Leader();
    if (!leader) return false;
    const Answer members = Ask(*leader, "GET", "/api/cluster/members");
    return members.status == 200 && members.Field("index") != "0" &&
           members.body.find("\"incarnation\":\"\"") == std::string::npos;
  });
}

std::string TestCluster::MemberJson(int node) const {
  return R"({"id":")" + Name(node) + R"(","grpc":")" + Local(grpc_port(node)) + R"(","http":")" +
         Local(http_port(node)) + "\"}";
}

bool TestCluster::Replace(int asked, int node) const {
  return Eventually([&] {
    return Ask(asked, "POST", "/api/cluster/members/" + Name(node) + "/replace", MemberJson(node)).status == 200;
  });
}

bool TestCluster::WaitForAgreement() const {
  return Eventually([&] {
    std::set<std::string> indexes;
    for (int node = 1; node <= nodes_; ++node) {
      const Answer log = Ask(node, "GET", "/api/log?limit=1");
      if (log.status != 200) return false;
      for (const char* name : {"last_index", "commit_index", "last_applied"}) indexes.insert(log.Field(name));
    }
    return indexes.size() == 1;
  });
}

}  // namespace raftly::test
