// C++ client for a Raftly cluster. It works with any of the cluster's nodes, and retries a write without executing it
// twice.
//
//   #include "raftly/client.h"   // CMake: target_link_libraries(program PRIVATE raftly::client)
//
//   namespace rc = raftly::client;
//   auto client = rc::Client::Open({.endpoints = {"localhost:8001", "localhost:8002", "localhost:8003"}});
//   if (!client.ok()) return client.status();
//   const auto version = (*client)->Put("colour", "blue");
//   const auto colour = (*client)->Get("colour");                                            // colour->value
//   const auto sum = (*client)->Add("visits", 1);                                            // counted once
//   const auto result = (*client)->Put("colour", "red", {.if_version = *version});
//   if (const auto other = rc::ConflictingVersion(result.status())) std::cout << "the version is now " << *other;
//
// Keys are UTF-8. Values may contain any bytes.
//
// Every write carries a random 128-bit id in its Idempotency-Key header. If the cluster sees an id again, it returns
// the original response instead of repeating the write. So the client can safely resend an unanswered write to another
// node until the call's deadline. The cluster remembers each id for at least 60 seconds after the first attempt was
// sent. The header also contains a recent log index, with which the cluster refuses attempts that arrive later. The
// client takes that index from its previous write, or asks for it if it has not written for 10 seconds.
//
// Errors, as absl::StatusCode:
//   kUnavailable        no node executed the request before the deadline; it certainly had no effect
//   kDeadlineExceeded   the outcome is unknown: a node may have executed the request. To find out, repeat it with the
//                       same `idempotency_key` (see IdempotencyKeyOf); it is still executed only once. If you wait
//                       too long, the outcome remains unknown (see IsTooLateToRetry)
//   kAborted            if_version does not match; ConflictingVersion returns the actual version
//   kNotFound           Get: the key does not exist; otherwise: the lease has ended
//   kFailedPrecondition Add, Transact: a value is not a 64-bit integer, or the result would not be one;
//                       or there are too many leases, or too many keys with one lease
//   kInvalidArgument    the request is invalid, or its Idempotency-Key was used for a different request
//   kUnauthenticated, kPermissionDenied   the token is missing or unknown, or its role does not permit the request
//   kOutOfRange         Watch: the requested changes are no longer stored; the message names the oldest index
//   kResourceExhausted  the leader's disk is full; the request had no effect
//   kUnimplemented      a member of the cluster runs a version that does not support the request
//   kCancelled          the stop token was used
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace raftly::client {

class Client;
class Endpoints;

struct ClientOptions {
  // Addresses of one or more nodes of one cluster: "host:port", ":port" (this machine), "http://host:port" or
  // "https://host:port". The client stays with the first node that responds, and switches when that node fails.
  std::vector<std::string> endpoints = {};
  std::string token = {};  // authentication token; leave it empty to send no token
  // Unless this is set, Open fails if the token would be sent to another machine without https.
  bool allow_plaintext_token = false;
  // For https endpoints: a PEM file with certificate authorities to trust in addition to those of the operating system.
  std::string ca_certificates = {};
  // Time limit for a call, including retries. A single attempt can take about five seconds.
  std::chrono::milliseconds deadline{10'000};
  // If set, calls fail before their deadline if the client has not reached any server within this time after Open.
  std::optional<std::chrono::milliseconds> first_contact_timeout = {};
};

// A call fails with kInvalidArgument if it cannot obey an option that is set.
struct WriteOptions {
  // Write only if the key currently has this version. Version 0 means that the key must not exist.
  std::optional<uint64_t> if_version = {};
  // The Idempotency-Key of the write, up to 64 bytes. If it is empty, the client generates one. Set it if another
  // process may have to retry the write, which it must do within 60 seconds. A key from IdempotencyKeyOf is safe to
  // use at any time, because it contains the index of the first attempt.
  std::string idempotency_key = {};
  uint64_t lease = 0;  // for Put: the key is deleted when the lease with this id ends; 0: no lease
  // For Put, and for Add if it creates the key: the key is deleted after this time (1 s to 365 days), and never
  // earlier. A Put without it removes the key's time to live. It excludes `lease`.
  std::optional<std::chrono::milliseconds> ttl = {};
};

struct ReadOptions {
  // If true, any node may respond from its own state, without asking the leader. The result may be outdated.
  bool stale = false;
};

// A value and its version, which is the log index of the key's last change.
struct VersionedValue {
  std::string value = {};
  uint64_t version = 0;
  // True if an Add or Append succeeded, but the resulting `value` is unknown. This happens if the request was retried
  // after the cluster had discarded its saved copy of the result.
  bool value_dropped = false;
  // Only Get sets these two; see KeyValue.
  uint64_t lease = 0;
  std::optional<std::chrono::milliseconds> remaining = {};
};

struct Lease {
  uint64_t id = 0;
  std::chrono::milliseconds ttl{0};
  std::chrono::milliseconds remaining{0};  // approximate time until the lease expires
  std::vector<std::string> keys = {};      // the attached keys; only GetLease returns them
};

struct ListOptions {
  std::string prefix = {};
  std::string after = {};  // list only keys after this one; pass Page::next to get the next page
  int limit = 100;         // maximum number of keys in the page: 1 to 1000
  bool values = true;
  bool stale = false;
};

struct KeyValue {
  std::string key = {};
  std::string value = {};  // the key's value; empty if ListOptions::values is false
  uint64_t version = 0;
  uint64_t lease = 0;  // the lease to which the key is attached; 0: none
  // If the key has a time to live: for how long it will at least still exist. To keep the deadline, pass this to Put as
  // WriteOptions::ttl. Less than one second is no valid `ttl`, so treat such a key as expired. Each such update
  // adds about its own duration, which does not happen with a lease.
  std::optional<std::chrono::milliseconds> remaining = {};
};

struct Page {
  std::vector<KeyValue> keys = {};       // keys in byte order, all read at the same moment
  std::optional<std::string> next = {};  // use it as ListOptions::after for the next page; nullopt: no more pages
  uint64_t index = 0;                    // the server's applied log index when it read this page
};

struct Step {
  enum class Op { kGet, kPut, kDelete, kAdd, kAppend };
  Op op = Op::kGet;
  std::string key = {};
  std::string value = {};                             // for kPut: the new value; for kAppend: the bytes to append
  int64_t delta = 0;                                  // for kAdd: the number to add
  uint64_t lease = 0;                                 // for kPut: the lease to attach the key to
  std::optional<std::chrono::milliseconds> ttl = {};  // for kPut and kAdd: see WriteOptions::ttl
};

// An atomic if-then-else. If all `conditions` hold, the `then` steps run. If not, the `otherwise` steps run. A
// condition holds if its key has the given version; a missing key has version 0. Each list may have up to 128 elements.
struct Transaction {
  struct Comparison {
    std::string key = {};
    uint64_t version = 0;
  };
  std::vector<Comparison> conditions = {};
  std::vector<Step> then = {};
  std::vector<Step> otherwise = {};
};

struct TransactionResult {
  struct StepResult {
    std::string op = {};
    std::string key = {};
    std::optional<std::string> value = {};
    uint64_t version = 0;  // version of the key after the step; 0: the key does not exist
  };
  bool succeeded = false;  // true: the steps in `then` were executed; false: those in `otherwise`
  uint64_t index = 0;      // log index of the transaction; this is also the new version of all changed keys
  std::vector<StepResult> results = {};
  // True if the transaction was executed but its `results` are missing. This happens if the client retries the request
  // after the cluster has discarded the results of the original attempt.
  bool value_dropped = false;
};

struct WatchOptions {
  std::string prefix = {};
  // The first log index (at least 1) whose changes are reported. If unset, only new changes are reported.
  std::optional<uint64_t> from = {};
  // To resume an earlier watch, set this to the Change::id of the last change that it reported. Overrides `from`.
  std::string last_id = {};
  // If true, the watch stays with a node that is cut off from the cluster. Changes may then be late without a limit.
  bool stale = false;
};

struct Change {
  // Identifies this change. Pass it as WatchOptions::last_id to resume watching after this change. `version` cannot be
  // used for that, because all changes of one transaction have the same version.
  std::string id = {};
  bool deleted = false;
  std::string key = {};
  std::string value = {};  // the key's new value; empty if `deleted`
  uint64_t version = 0;
  uint64_t lease = 0;  // see KeyValue
  std::optional<std::chrono::milliseconds> remaining = {};
};

struct FollowOptions {
  std::string prefix = {};
  int limit = 1000;    // maximum number of keys that one request reads; lower it if the link is slow
  bool values = true;  // if false, the values in the map are empty
  // The client begins again if it misses changes while it reads the keys. If set, Follow fails after this many
  // restarts.
  std::optional<int> max_restarts = {};
};

// All keys with a prefix, exactly as the store had them at one log index; see Client::Follow.
struct PrefixCopy {
  // KeyValue::remaining counts from when the client received the key.
  std::map<std::string, KeyValue, std::less<>> keys = {};
  uint64_t index = 0;
  std::set<std::string> changed = {};  // the keys that were written or deleted since the previous call; at first, all
  absl::Status error = {};             // if not Ok, the client has lost contact, and `keys` may be outdated
};

// A lease that a thread keeps alive while this object exists; see Client::HoldLease. It is thread-safe.
class HeldLease {
 public:
  // `why` is NotFound if the lease has ended, and Unavailable if it may have expired.
  using OnLost = std::function<void(const absl::Status& why)>;

  // Stops the keep-alives, but does not revoke the lease. Waits for a keep-alive or a callback that is in progress.
  ~HeldLease();

  const Lease& lease() const;  // the response to the first keep-alive
  // True once the lease is known to be revoked, or once its time to live has passed since the last successful
  // keep-alive was first sent. Time in which the process or the machine was suspended counts. It then stays true. It is
  // always true in a child process, which does not learn of keep-alives and revocations.
  //
  // The lease can end right after this function has returned false, so protect the work with a fencing token too.
  bool may_be_lost() const;
  // How long may_be_lost stays false without another keep-alive, unless the lease is revoked. Zero if it is true. Use
  // it to stop work that needs time to end.
  std::chrono::milliseconds time_left() const;

 private:
  friend class Client;
  class Impl;
  explicit HeldLease(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

// A thread-safe client for a cluster; see the top of this file. Every call returns by its deadline, except for the
// long-running Watch and Follow. After fork(), parent and child may both use the client, and destroy it.
class Client {
 public:
  // Creates a client without connecting to any node. Returns InvalidArgument if `options.endpoints` or
  // `options.ca_certificates` is invalid.
  static absl::StatusOr<std::unique_ptr<Client>> Open(ClientOptions options);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Reads a key, or returns NotFound if it does not exist. By default, the read sees all writes that succeeded before
  // the call. With `options.stale`, it may return older data.
  absl::StatusOr<VersionedValue> Get(const std::string& key, const ReadOptions& options = {});
  // Put and Delete return the log index of the write. After a Put, this is also the key's version.
  absl::StatusOr<uint64_t> Put(const std::string& key, const std::string& value, const WriteOptions& options = {});
  absl::StatusOr<uint64_t> Delete(const std::string& key, const WriteOptions& options = {});
  // Add and Append return the new value. A key that does not exist counts as 0 or as empty.
  absl::StatusOr<VersionedValue> Add(const std::string& key, int64_t delta, const WriteOptions& options = {});
  absl::StatusOr<VersionedValue> Append(const std::string& key, const std::string& bytes,
                                        const WriteOptions& options = {});
  absl::StatusOr<Page> List(const ListOptions& options, const std::stop_token& stop = {});
  // Executes a transaction. Its conditions and leases are part of `transaction`, not of `options`.
  absl::StatusOr<TransactionResult> Transact(const Transaction& transaction, const WriteOptions& options = {});
  // Like Transact, but takes and returns raw JSON in the format of POST /api/txn.
  absl::StatusOr<std::string> TransactJson(const std::string& json, const WriteOptions& options = {});
  // Returns the JSON of GET /status from the first node that responds. Tries each endpoint once.
  absl::StatusOr<std::string> ServerStatus();

  // Creates a lease (docs/leases.md). It ends, and its keys are deleted, if it is not kept alive for the time `ttl`.
  absl::StatusOr<Lease> GrantLease(std::chrono::milliseconds ttl, const WriteOptions& options = {});
  absl::StatusOr<Lease> GetLease(uint64_t id);
  // Restarts the lease's time to live.
  absl::StatusOr<Lease> KeepAlive(uint64_t id);
  // Sends a keep-alive, and returns its error if it fails. Otherwise a thread renews the lease whenever a third of its
  // time to live has passed, and keeps trying after errors. Another thread calls `on_lost` once when
  // HeldLease::may_be_lost becomes true. `on_lost` must not destroy the result, and this client must outlive it.
  absl::StatusOr<std::unique_ptr<HeldLease>> HoldLease(uint64_t id, HeldLease::OnLost on_lost = {});
  // Ends the lease and deletes its keys.
  absl::Status RevokeLease(uint64_t id, const WriteOptions& options = {});

  // Calls `on_change` on this thread for each change, exactly once and in log order, even if nodes fail meanwhile.
  // Returns
  // - Ok when `on_change` returns false,
  // - Cancelled when `stop` is used,
  // - Unavailable when no node that is up to date has served the watch for as long as ClientOptions::deadline,
  // - OutOfRange when no reachable node stores the requested changes any more; the error names the oldest index.
  absl::Status Watch(const WatchOptions& options, const std::function<bool(const Change&)>& on_change,
                     const std::stop_token& stop = {});
  // Keeps a copy of all keys with a prefix. Calls `on_copy` on this thread with the first copy, and after each change
  // or transaction. The copy is updated in place, so it is valid only during that call.
  //
  // If the client misses changes, for example after a restore, it reads all keys again and reports the difference. If
  // no node has served it for as long as ClientOptions::deadline, it reports the last copy with PrefixCopy::error, and
  // keeps trying. It calls `on_copy` again when it has contact. Returns
  // - Ok when `on_copy` returns false,
  // - Cancelled when `stop` is used,
  // - Unavailable when the cluster is unavailable before the first copy,
  // - errors that no retry would cure, such as PermissionDenied.
  absl::Status Follow(const FollowOptions& options, const std::function<bool(const PrefixCopy&)>& on_copy,
                      const std::stop_token& stop = {});

 private:
  friend class HeldLease::Impl;
  explicit Client(std::unique_ptr<Endpoints> endpoints, std::chrono::milliseconds deadline);

  absl::StatusOr<Lease> KeepAlive(uint64_t id, std::chrono::milliseconds deadline);
  // Tells every HeldLease with this id that its lease has ended.
  void MarkRevoked(uint64_t id);

  const std::unique_ptr<Endpoints> endpoints_;
  const std::chrono::milliseconds deadline_;
  std::vector<HeldLease::Impl*> held_leases_;  // guarded by ForkSafeMutex()
};

// If a write failed because of `if_version`, returns the key's actual version (0: the key does not exist). Returns
// nullopt for other errors.
std::optional<uint64_t> ConflictingVersion(const absl::Status& status);
// Returns the Idempotency-Key of the write that failed with `status`, or an empty string if it had none.
std::string IdempotencyKeyOf(const absl::Status& status);
// Whether the cluster has refused the retry of a write, because it can no longer tell whether the write was executed.
// Further retries are refused too, so read the data to find out.
bool IsTooLateToRetry(const absl::Status& status);

}  // namespace raftly::client
