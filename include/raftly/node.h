// One member of a Raft cluster, with its threads, files and connections. docs/library.md is the guide.
//
//   auto node = raftly::Node::Start({.id = "a", .directory = "data", .application = "counter",
//                                    .members = {{"a", "host1:7001"}, {"b", "host2:7001"}, {"c", "host3:7001"}}},
//                                   counter);
//   absl::StatusOr<std::string> result = (*node)->Propose("increment");
//   absl::StatusOr<uint64_t> count = (*node)->Read([&] { return counter.count; });
//
// Threads: any thread may call any method. Each request has a blocking form and a form with a callback. Callbacks run
// exactly once, one after another, on the node's callback thread. A slow callback delays only other callbacks. Inside a
// callback or the state machine, a blocking form fails with FailedPrecondition, because it could wait for itself.
//
// An exception from a callback, or an error of the state machine or the disk, stops the node for good. The node logs
// the cause, Status::error holds it, and all further requests fail with Unavailable. Exceptions from the functions of
// reads, from NodeOptions::log and from NodeOptions::on_metrics stop no node.
//
// Errors: a request that fails with one of these codes may still take effect.
//   DeadlineExceeded     no result came before the timeout, the stop of the node, or the loss of its connection
//   OutOfRange           the cluster no longer remembers whether it has executed this request id
// A proposal that fails with this code has certainly taken effect, exactly once.
//   AlreadyExists        an earlier attempt with this request id was executed, but its result is no longer stored
// With any other code, this attempt certainly has no effect, as in raftly/client.h.
//   Unavailable          the node has stopped, or a read cannot reach the leader
//   FailedPrecondition   no leader is known, or the request needs the leader and this node is not the leader
//   Aborted              the leader has changed
//   ResourceExhausted    too many requests are open, the state machine is overloaded, or the disks are full
//   InvalidArgument      the request is wrong, for example a command of more than 3 MiB
//   Internal             the function that was passed to Read has thrown an exception
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raftly/options.h"
#include "raftly/state_machine.h"

namespace raftly {

inline constexpr Duration kDefaultTimeout = std::chrono::seconds(5);

struct ProposeOptions {
  Duration timeout = kDefaultTimeout;
  // An id from Node::NewRequestId. The cluster executes the command at most once, however often it is proposed with
  // this id and on whichever node. Every attempt gets the first result (§8, thesis §6.3), or AlreadyExists if 64 MiB of
  // newer results have displaced it.
  std::string request_id = {};
  // If set, the command is executed only if it enters the log in this term. Otherwise the proposal fails with Aborted.
  Term only_in_term = {};
};

class Node {
 public:
  template <class Result>
  using Callback = absl::AnyInvocable<void(Result)>;

  struct Member {
    std::string address;    // as "host:port"
    bool is_voter = false;  // false for a learner, and while a new member catches up
    // Only the leader knows the next two, and a new leader needs a moment to find out.
    std::optional<bool> answers = {};  // whether the member has answered within the last election timeout
    std::optional<uint64_t> lag = {};  // how many committed entries it lacks; unknown until it has acknowledged one
  };
  // Apply has returned other results on a member than on this node. Either of the two may be the wrong one.
  struct Difference {
    uint64_t count = 0;  // how often their results have begun to differ
    Index last_index;    // where this was last found; the command is at this index, or shortly before it
  };
  struct Status {
    NodeId id;
    Role role = Role::kFollower;
    Term term;
    NodeId leader;  // empty if no leader is known
    Index commit_index;
    Index applied_index;
    // A leader is known, this node has caught up since its start, and its state machine is not 5 s or more behind that
    // of a voter.
    bool ready = false;
    // A peer has told this node that it is no longer a member. The node keeps running, so that it can be added again.
    bool removed = false;
    std::map<NodeId, Member> members;
    absl::Status error;  // why the node has stopped; OK while it runs
    // An error while this node is empty and may not bootstrap a cluster, because other nodes have one or have not
    // answered. The message names them, and says what to do. The node keeps running.
    absl::Status bootstrap_blocked = {};
    // The differences that this node has found while it led. They are kept until it restarts, and stop no node.
    std::map<NodeId, Difference> differences = {};
  };

  // Reads the directory, brings `machine` to the stored state, and starts to take part in the cluster. Does not wait
  // for a leader. `machine` must be new, and must outlive the node.
  //
  // Errors:
  //   InvalidArgument      an option is wrong; the message names it
  //   FailedPrecondition   the directory is in use, or belongs to another node, cluster or application; or it holds a
  //                        database without a log, which needs Adopt(); or it is empty, despite kExisting
  //   DataLoss             data is damaged or missing, and there are no peers to repair it
  //   Unavailable          the node cannot listen on its address
  //   Internal             the disk or the state machine has failed
  static absl::StatusOr<std::unique_ptr<Node>> Start(NodeOptions options, StateMachine& machine);
  // Transfers leadership, fails the open requests, waits for their callbacks, and stops all threads. A request
  // that begins meanwhile may get no callback. Must not run inside a callback or the state machine.
  virtual ~Node() = default;

  // Replicates a command, and returns the state machine's result (§5.3). A follower forwards the command to the leader.
  // While no leader is known, the call waits for one.
  virtual absl::StatusOr<std::string> Propose(std::string command, const ProposeOptions& options = {}) = 0;
  virtual void Propose(std::string command, const ProposeOptions& options,
                       Callback<absl::StatusOr<std::string>> done) = 0;
  // Returns a new id for ProposeOptions::request_id. It is printable, so a client may keep it and retry on another
  // node. The call waits only while the node is not ready, so only then does it fail inside a callback.
  virtual absl::StatusOr<std::string> NewRequestId(Duration timeout = kDefaultTimeout) = 0;
  virtual void NewRequestId(Duration timeout, Callback<absl::StatusOr<std::string>> done) = 0;

  // Performs a linearizable read, on any member (thesis §6.4). Waits until the state contains every command that was
  // acknowledged before this call. Then runs `read` on the state machine's thread, and returns a copy of its result.
  // If `read` has begun before the timeout, the call waits for its end.
  template <class Function>
  auto Read(Function read, Duration timeout = kDefaultTimeout) {
    return ResultOfRead(Freshness::kCurrent, read, timeout);
  }
  // If `done` receives OK, it runs on the state machine's thread and may read the state.
  virtual void Read(Duration timeout, Callback<absl::Status> done) = 0;
  // Like Read, but asks no other node, so it works without a majority. The state contains only committed commands, but
  // may lack any number of acknowledged ones. After a restart, it may even be older than in an earlier read. Fails with
  // FailedPrecondition while the node repairs its files.
  template <class Function>
  auto ReadPossiblyStale(Function read, Duration timeout = kDefaultTimeout) {
    return ResultOfRead(Freshness::kPossiblyStale, read, timeout);
  }
  virtual void ReadPossiblyStale(Duration timeout, Callback<absl::Status> done) = 0;

  // Adds a node that was started with NodeOptions::join. Only the leader can do this. The node becomes a voter once it
  // has caught up, which may be after the call (§6, thesis §4.2.1). Changes nothing if `id` is a voter that
  // responds at this address. Any other member `id` is replaced, for example after it has lost its directory. Fails
  // with AlreadyExists during another change, and with FailedPrecondition unless a majority of the future voters
  // responds and has the committed entries.
  virtual absl::Status AddMember(NodeId id, std::string address, Duration timeout = kDefaultTimeout) = 0;
  virtual void AddMember(NodeId id, std::string address, Duration timeout, Callback<absl::Status> done) = 0;
  // Like AddMember, but the node stays a learner: it applies the log and serves requests, but never votes or leads
  // (thesis §4.2.1). Fails with AlreadyExists if `id` is a voter, or is about to become one.
  virtual absl::Status AddLearner(NodeId id, std::string address, Duration timeout = kDefaultTimeout) = 0;
  virtual void AddLearner(NodeId id, std::string address, Duration timeout, Callback<absl::Status> done) = 0;
  // Makes a learner a voter once it has caught up, which may be after the call. Changes nothing if `id` is a voter.
  // Fails with NotFound if there is no such member, and otherwise like AddMember.
  virtual absl::Status PromoteLearner(NodeId id, Duration timeout = kDefaultTimeout) = 0;
  virtual void PromoteLearner(NodeId id, Duration timeout, Callback<absl::Status> done) = 0;
  // Removes a member, which may be this node. Only the leader can do this (§6). Fails with NotFound if there is no such
  // member, and otherwise like AddMember.
  virtual absl::Status RemoveMember(NodeId id, Duration timeout = kDefaultTimeout) = 0;
  virtual void RemoveMember(NodeId id, Duration timeout, Callback<absl::Status> done) = 0;
  // Transfers leadership to the voter `to`, or to the best one if `to` is empty. Only the leader can do this. Returns
  // the new leader, which in rare cases is not `to` (thesis §3.10). Fails with NotFound if `to` is not a voter.
  virtual absl::StatusOr<NodeId> TransferLeadership(NodeId to, Duration timeout = kDefaultTimeout) = 0;
  virtual void TransferLeadership(NodeId to, Duration timeout, Callback<absl::StatusOr<NodeId>> done) = 0;
  // Writes a snapshot to the file `path`, for Restore(). It contains every command that was acknowledged before this
  // call. An existing file is replaced only by a complete and verified backup. Choose a timeout that allows a copy of
  // the state. Fails with FailedPrecondition during another backup to `path`, with DataLoss if the new file is corrupt,
  // and with ResourceExhausted if the disk of `path` gets short of space, or the node's disk does. Fails with Aborted
  // if a late voter needs a snapshot meanwhile, and with Unavailable if DiskStateMachine::Save fails.
  virtual absl::Status Backup(std::string path, Duration timeout) = 0;
  virtual void Backup(std::string path, Duration timeout, Callback<absl::Status> done) = 0;

  // Returns this node's view of the cluster, without waiting.
  virtual Status status() const = 0;

 protected:
  enum class Freshness { kCurrent, kPossiblyStale };

 private:
  friend absl::Status RecoverAlone(const NodeOptions& options, StateMachine& machine);
  static absl::Status CheckUnused(StateMachine& machine);
  static void MarkUsed(StateMachine& machine);

  template <class Function, class Result = std::decay_t<std::invoke_result_t<Function&>>>
  auto ResultOfRead(Freshness freshness, Function& read, Duration timeout) {
    if constexpr (std::is_void_v<Result>) {
      return RunRead(freshness, read, timeout);
    } else {
      std::optional<Result> result;
      const absl::Status status = RunRead(
          freshness, [&] { result.emplace(read()); }, timeout);
      return status.ok() ? absl::StatusOr<Result>(*std::move(result)) : absl::StatusOr<Result>(status);
    }
  }
  virtual absl::Status RunRead(Freshness freshness, absl::FunctionRef<void()> read, Duration timeout) = 0;
};

// The next three functions create a new cluster whose only member is `options.id`. Afterwards, start that node with a
// new state machine, and let the other nodes join with empty directories. The new cluster has a new id, so it refuses
// the nodes of the old one. It also refuses old request ids whose results it does not know.
//
// They block, and need a new `machine`. Repeat an interrupted call: once it has opened the state, no node starts in the
// directory until then. They fail with FailedPrecondition if a node is running, or if the data is another
// application's.

// Restores a file that Node::Backup has written. Fails with AlreadyExists if `options.directory` holds a node's data,
// and with DataLoss if the backup is damaged.
absl::Status Restore(const NodeOptions& options, StateMachine& machine, const std::string& backup);
// Continues with the data in `options.directory`, after a majority of the members is lost for good. Commands that never
// reached this node are lost. Commands in its log count as committed. Fails with DataLoss if the data is damaged.
absl::Status RecoverAlone(const NodeOptions& options, StateMachine& machine);
// Begins with the existing database in the folder "state" of `options.directory`, and adds the node's records to it.
// `options.members` must name only this node. Fails with NotFound if that folder has no files, and with AlreadyExists
// if a node has run in the directory.
absl::Status Adopt(const NodeOptions& options, DiskStateMachine& machine);

// Gives a stopped node the addresses in `options.members`, after so many members have moved that no leader can be
// elected. Call it for every node with the same map, and start them. The first leader stores the addresses in the log.
// A member that the map omits keeps its address. The call changes no other data, and may be repeated.
//
// Fails with InvalidArgument if the map names a node that is not a member, or an address that other members could not
// use. Fails with FailedPrecondition if a node is running, or if the data is another node's or application's.
absl::Status ChangeAddresses(const NodeOptions& options);

}  // namespace raftly
