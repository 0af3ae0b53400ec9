// Parses the command line of raftly-client.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace raftly {

struct ClientCommand {
  enum class Verb {
    kPut,
    kGet,
    kDelete,
    kAdd,
    kAppend,
    kList,
    kWatch,
    kTransaction,
    kImport,
    kLock,
    kLeaseGrant,
    kLeaseShow,
    kLeaseKeepAlive,
    kLeaseRevoke,
    kStatus,
    kHealth,
    kBackup,
    kVerify,
    kMemberList,
    kMemberAdd,
    kMemberReplace,
    kMemberRemove,
    kMemberPromote,
    kLeader
  };

  std::vector<std::string> endpoints = {};
  Verb verb = Verb::kStatus;
  std::string key = {};    // the key, the key prefix for list and watch, or the name of a lock
  std::string value = {};  // for put: the new value; for append: the text to append
  int64_t delta = 0;       // for add: the number to add
  std::string file = {};   // path of the file for backup, verify, txn and import ("-": standard input)

  std::string ca_certificates = {};  // path of a PEM file with certificate authorities to trust
  std::string token_file = {};
  bool allow_plaintext_token = false;
  std::chrono::milliseconds deadline{10'000};
  // The client gives up after this time if no server is reachable. The flag -deadline removes this limit.
  std::optional<std::chrono::milliseconds> first_contact_timeout = std::chrono::seconds(1);
  bool json = false;

  // Write only if the key currently has this version. Version 0 means that the key must not exist.
  std::optional<uint64_t> if_version = {};
  std::string idempotency_key = {};
  bool stale = false;
  bool raw = false;          // for get: print exactly the value
  bool from_stdin = false;   // for put: read the value from standard input
  bool allow_empty = false;  // for put: accept empty standard input
  bool prefix = false;       // for delete: `key` is a prefix; an empty one also needs `all`

  std::string after = {};
  std::optional<int> limit = {};
  bool values = true;
  bool all = false;
  std::optional<uint64_t> from = {};
  std::string last_id = {};

  std::optional<uint64_t> lease = {};
  // The time to live of the key for put and add, and of the lease for `lease grant` and `lock`.
  std::optional<std::chrono::milliseconds> ttl = {};
  bool once = false;                      // for `lease keep-alive`: renew the lease once, then exit
  std::vector<std::string> program = {};  // for `lock`: the program to run, and its arguments
  bool close = false;                     // for `lock`: programs that the command leaves behind do not hold the lock
  // For `lock`: how long to wait for another holder. The default is forever.
  std::optional<std::chrono::milliseconds> wait = {};

  // For `member` commands: the id of the node to act on. For the `leader` command: the id of the new leader, or empty
  // to let the current leader choose.
  std::string member = {};
  std::string replacement = {};  // id of the node that replaces `member`
  std::string grpc = {};         // gRPC address of the new member
  std::string http = {};         // HTTP address of the new member
  bool learner = false;          // add a learner, which copies the log but does not vote

  bool operator==(const ClientCommand&) const = default;
};

// Returns the value of an environment variable, or null, like getenv.
using ClientEnvironment = std::function<const char*(const char* name)>;

// Parses `arguments`, the command line without the program's name. If it is invalid, returns InvalidArgument with a
// one-line message.
absl::StatusOr<ClientCommand> ParseClientCommand(const std::vector<std::string>& arguments,
                                                 const ClientEnvironment& environment = std::getenv);

// Returns the help for a command such as "put", "member" or "member add", or the whole help if `command` is empty.
absl::StatusOr<std::string> ClientUsage(const std::string& command = {});

}  // namespace raftly
