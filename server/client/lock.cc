// This process becomes the command, so signals, terminals and exit statuses work as they do without a lock. A detached
// process, the keeper, holds the lease. A socket pair links the two. The command inherits its end, which helps the
// keeper to find the programs that the command has started (locked_command.h).
#include "server/client/lock.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <future>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "server/client/endpoints.h"
#include "server/client/locked_command.h"

namespace raftly {
namespace {

using client::Clock;

constexpr std::chrono::milliseconds kLockPollInterval{20};
constexpr std::chrono::milliseconds kRewatchPause{500};
constexpr int kQueueFrontKeys = 10;
// A keeper releases the lock just after its command has ended. Even `-wait 0` waits for that.
constexpr std::chrono::milliseconds kMinLockWait{500};
// Once the key is gone, the next holder may have begun, so the command has only this time between TERM and KILL.
constexpr std::chrono::seconds kGraceWithoutKey{1};
// If the cluster takes longer to release the lock, the keeper continues without making the caller wait.
constexpr std::chrono::seconds kMaxReleaseWait{3};
constexpr std::chrono::milliseconds kMaxExecWait{500};
constexpr int kFirstLinkDescriptor = 10;  // shell scripts use the lower numbers without asking
// The exit statuses that shells use.
constexpr int kCannotExecute = 126, kNoSuchProgram = 127;

// The keeper's only message to the process that waits to become the command.
struct Turn {
  uint64_t lease = 0;
  uint64_t token = 0;
  int64_t exit_status = 0;  // if it is not 0, the command must not run
};

void Pause() { client::SleepUntil(Clock::now() + kLockPollInterval, {}); }

// Like std::async, but nobody has to join the thread.
template <class Function>
auto InBackground(Function function) {
  std::packaged_task task(std::move(function));
  auto result = task.get_future();
  std::thread(std::move(task)).detach();
  return result;
}

template <class T>
bool IsReady(const std::future<T>& result) {
  return result.wait_for(Clock::duration::zero()) == std::future_status::ready;
}

// It does not matter to the user whether a write for the lock was executed, because the lease takes it along.
absl::Status CommandDidNotRun(const absl::Status& why) {
  return {absl::IsDeadlineExceeded(why) ? absl::StatusCode::kUnavailable : why.code(),
          absl::StrCat("the command did not run: ", why.message())};
}

// One key in the queue of a lock. The key with the lowest version holds the lock. A key with neither a lease nor a time
// to live does not count: a plain put has left it, and it would never go away.
class QueueEntry {
 public:
  QueueEntry(client::Client& client, const std::string& name, uint64_t lease)
      : client_(client), name_(name), prefix_(name + "/"), lease_(lease) {}

  std::string key() const { return absl::StrCat(prefix_, lease_); }
  uint64_t token() const { return token_; }

  // Joins the queue, and returns when no earlier key is left. Returns AlreadyExists if one is left after `wait`.
  absl::Status AwaitTurn(const std::string& holder, std::optional<Clock::duration> wait) {
    const absl::StatusOr<uint64_t> version = client_.Put(key(), holder, {.lease = lease_});
    if (!version.ok()) return version.status();
    token_ = *version;
    std::stop_source timeout;
    const auto time_out = [&](const std::stop_token& stop) {
      if (client::SleepUntil(Clock::now() + std::max<Clock::duration>(*wait, kMinLockWait), stop))
        timeout.request_stop();
    };
    const std::jthread timer = wait ? std::jthread(time_out) : std::jthread();
    for (std::string last;;) {
      // Only a reading that began after the timeout may call the lock busy.
      const bool timed_out = timeout.stop_requested();
      const absl::StatusOr<Keys> keys = ReadQueue(last, /*values=*/timed_out);
      if (!keys.ok()) return keys.status();
      const absl::StatusOr<Keys::const_iterator> own = FindOwn(*keys);
      if (!own.ok()) return own.status();
      if (*own == keys->begin()) return absl::OkStatus();
      if (timed_out) return Busy(keys->begin()->second);
      absl::Status watched = AwaitChange(std::prev(*own)->second.key, timeout.get_token());
      if (!watched.ok() && !absl::IsOutOfRange(watched) && !absl::IsCancelled(watched)) return watched;
      // Every write gets a higher version than ours, so no other key can get ahead of us, except by a restore.
      const auto name = [](const auto& one) -> const std::string& { return one.second.key; };
      last = watched.ok() ? name(*std::ranges::max_element(keys->begin(), std::next(*own), {}, name)) : "";
    }
  }

  // Returns when the key was deleted or overwritten. Requires: AwaitTurn has succeeded.
  void AwaitLoss() {
    while (!AwaitChange(key(), {}).ok()) {
      client::SleepUntil(Clock::now() + kRewatchPause, {});
      if (const absl::StatusOr<Keys> keys = ReadQueue(); keys.ok() && !keys->contains({token_, key()})) return;
    }
  }

 private:
  // The version and the name of a key. The keys of one transaction have the same version.
  using Place = std::pair<uint64_t, std::string>;
  using Keys = std::map<Place, client::KeyValue>;

  // Returns the keys that count, and our own in any case. With `last`, it omits the keys that sort after that one, if
  // only a few come before it.
  absl::StatusOr<Keys> ReadQueue(const std::string& last = "", bool values = false) {
    Keys keys;
    std::optional<uint64_t> index;
    for (std::optional<std::string> after = ""; after;) {
      const auto page = client_.List({prefix_, *after, last.empty() ? 1000 : kQueueFrontKeys, values});
      if (!page.ok()) return page.status();
      if (page->next && *page->next < last) return ReadQueue("", values);
      if (!index) index = page->index;
      for (const client::KeyValue& found : page->keys) {
        // The keys of another lock NAME/part do not wait for this lock.
        if (found.key.find('/', prefix_.size()) != std::string::npos) continue;
        if (found.lease != 0 || found.remaining || found.key == key()) keys[{found.version, found.key}] = found;
      }
      after = last.empty() ? page->next : std::nullopt;
    }
    read_at_ = *index;
    return keys;
  }

  // Waits until `watched` differs from what ReadQueue has seen last.
  absl::Status AwaitChange(const std::string& watched, const std::stop_token& stop) {
    return client_.Watch(
        {.prefix = watched, .from = read_at_ + 1}, [&](const client::Change& change) { return change.key != watched; },
        stop);
  }

  // Others skip a key that is listed without a lease, so its owner must not take the lock.
  absl::StatusOr<Keys::const_iterator> FindOwn(const Keys& keys) const {
    const auto own = std::ranges::find(keys, key(), [](const auto& one) { return one.second.key; });
    if (own != keys.end() && own->second.lease == 0) {
      return absl::NotFoundError(key() +
                                 " is listed without a lease, so it has lost its place in the queue: it was "
                                 "overwritten, or the server needs an upgrade");
    }
    if (own != keys.end() && own->second.version == token_) return own;
    return absl::NotFoundError(key() + " was deleted while it waited for the lock");
  }

  absl::Status Busy(const client::KeyValue& holder) const {
    return absl::AlreadyExistsError(
        absl::StrCat("the lock ", name_, " is held by ", holder.value.empty() ? holder.key : holder.value));
  }

  client::Client& client_;
  const std::string name_;
  const std::string prefix_;
  const uint64_t lease_;
  uint64_t token_ = 0;
  uint64_t read_at_ = 0;  // the log index at which the last complete ReadQueue began
};

// Opens /dev/null as `fd`.
void Discard(int fd) {
  const int null = open("/dev/null", O_RDWR);
  if (null == fd) return;
  dup2(null, fd);
  close(null);
}

// A caller that captures standard error reads until all writers are gone, and so would wait for the keeper.
void LeaveCapturedOutput() {
  struct stat info {};
  if (fstat(STDERR_FILENO, &info) == 0 && (S_ISFIFO(info.st_mode) || S_ISSOCK(info.st_mode))) Discard(STDERR_FILENO);
}

// The main thread decides, and never waits for the cluster or for standard error while the command may need a signal.
// The keeper's process ends without waiting for its other threads, so this object is never destroyed.
class Keeper {
 public:
  Keeper(client::Client& client, const ClientCommand& options, LockedCommand& command, int link,
         const LockReport& report)
      : client_(client), options_(options), command_(command), link_(link), report_(report) {}

  [[noreturn]] void Run() {
    const absl::Status acquired = Acquire();
    if (acquired.ok()) {
      command_.SetLease(lease_);
      Tell({.lease = lease_, .token = entry_->token()});
      Hold();
    }
    const int exit_status = acquired.ok() || !command_.Runs() ? 0 : report_(CommandDidNotRun(acquired));
    const std::future<void> released = InBackground([this] { Release(); });
    if (released.wait_for(kMaxReleaseWait) != std::future_status::ready) LeaveCapturedOutput();
    if (exit_status != 0) Tell({.exit_status = exit_status});
    released.wait();
    _exit(0);
  }

 private:
  void Tell(const Turn& turn) const { std::ignore = write(link_, &turn, sizeof turn); }

  // Without a keep-alive, the command gets TERM and KILL when these parts of the time to live are left.
  bool TimeForTerm() const { return held_->time_left() <= *options_.ttl / 4; }
  bool TimeForKill() const { return held_->time_left() <= *options_.ttl / 10; }

  absl::Status Acquire() {
    const absl::StatusOr<client::Lease> lease = client_.GrantLease(*options_.ttl);
    if (!lease.ok()) return lease.status();
    lease_ = lease->id;
    auto held = client_.HoldLease(lease_, [this](const absl::Status& why) { lease_loss_.set_value(why); });
    if (!held.ok()) return held.status();
    held_ = *std::move(held);
    entry_.emplace(client_, options_.key, lease_);
    turn_ = InBackground([this, holder = command_.Describe()] { return entry_->AwaitTurn(holder, options_.wait); });
    while (turn_.wait_for(kLockPollInterval) != std::future_status::ready) {
      if (absl::Status status = CheckStillWaiting(); !status.ok()) return status;
    }
    if (absl::Status status = turn_.get(); !status.ok()) return status;
    // The turn may have come at the end of an outage, just before the next keep-alive.
    for (; TimeForTerm(); Pause()) {
      if (absl::Status status = CheckStillWaiting(); !status.ok()) return status;
    }
    return absl::OkStatus();
  }

  absl::Status CheckStillWaiting() {
    if (!command_.Runs()) return absl::CancelledError("the waiting process has ended");
    return held_->may_be_lost() ? lease_loss_.get_future().get() : absl::OkStatus();
  }

  void Hold() {
    key_loss_ = InBackground([this] { entry_->AwaitLoss(); });
    // Daemons and programs of other users outlive EndCommand. The lease often still exists, and then covers them.
    for (bool has_signalled = false; CommandRuns(); Pause()) {
      if (command_.OwnProcessEnded()) continue;  // what it has left behind may be a service
      if ((IsReady(key_loss_) || TimeForTerm()) && !std::exchange(has_signalled, true)) EndCommand();
    }
  }

  bool CommandRuns() {
    if (!command_.OwnProcessEnded()) return true;
    if (options_.close || !command_.Runs()) return false;
    LeaveCapturedOutput();  // we may hold the lock for a daemon
    return true;
  }

  void EndCommand() {
    const std::string why = IsReady(key_loss_) ? absl::StrCat("its key ", entry_->key(), " was deleted or changed")
                                               : absl::StrCat("its lease ", lease_, " could not be renewed");
    const std::jthread reporter([&] {
      report_(absl::UnavailableError(absl::StrCat("ending the command, because the lock may be lost: ", why)));
    });
    command_.Terminate();
    // A keep-alive that succeeds after all does not save a command that has got TERM.
    Clock::time_point end = Clock::now() + *options_.ttl / 4 - *options_.ttl / 10;
    for (; command_.Runs() && !TimeForKill() && Clock::now() < end; Pause()) {
      if (IsReady(key_loss_)) end = std::min(end, Clock::now() + kGraceWithoutKey);
    }
    command_.Kill();
  }

  void Release() {
    if (lease_ == 0) return;
    const absl::Status revoked = client_.RevokeLease(lease_);
    held_.reset();
    if (revoked.ok() || absl::IsNotFound(revoked)) return;
    report_(absl::UnavailableError(
        absl::StrCat("lease ", lease_, " may block the lock until it expires: ", revoked.message())));
  }

  client::Client& client_;
  const ClientCommand& options_;
  LockedCommand& command_;
  const int link_;
  const LockReport& report_;
  uint64_t lease_ = 0;
  std::promise<absl::Status> lease_loss_;
  std::unique_ptr<client::HeldLease> held_;
  std::optional<QueueEntry> entry_;
  std::future<absl::Status> turn_;
  std::future<void> key_loss_;
};

// Leaves the caller's session and group, so that no signal for the command ends the keeper. Returns in a grandchild of
// the command's process, because the command may wait for all of its children.
void Detach() {
  for (const int number : {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGPIPE}) std::signal(number, SIG_IGN);
  setsid();
  if (fork() != 0) _exit(0);
  Discard(STDIN_FILENO);
  Discard(STDOUT_FILENO);
  if (fcntl(STDERR_FILENO, F_GETFD) < 0) Discard(STDERR_FILENO);
}

// The keeper must not keep the caller's pipes open, nor pass for a program under an outer lock. Our own descriptors
// differ from the inherited ones in that they are closed on exec.
void DiscardInheritedDescriptors() {
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/dev/fd", error), end; entry != end; entry.increment(error)) {
    const int fd = ParseNumber<int>(entry->path().filename().string()).value_or(-1);
    if (fd > STDERR_FILENO && fcntl(fd, F_GETFD) == 0) Discard(fd);
  }
}

// Returns the command's end of the link.
absl::StatusOr<int> StartKeeper(client::Client& client, const ClientCommand& command, const LockReport& report) {
  const auto failure = [] {
    return absl::InternalError(absl::StrCat("cannot start a process: ", std::strerror(errno)));
  };
  int link[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, link) != 0) return failure();
  for (int& end : link) {
    const int moved = fcntl(end, F_DUPFD_CLOEXEC, kFirstLinkDescriptor);
    if (moved < 0) return failure();
    close(std::exchange(end, moved));
  }
  const pid_t pid = getpid(), child = fork();
  if (child < 0) return failure();
  if (child == 0) {
    Detach();
    DiscardInheritedDescriptors();
    // The wait for an exec can delay KILL, so it gets at most half of the time that is then left of the lease.
    LockedCommand locked(pid, link[0], link[1], std::min(kMaxExecWait, *command.ttl / 20));
    Keeper(client, command, locked, link[1], report).Run();
  }
  close(link[1]);
  fcntl(link[0], F_SETFD, 0);  // the command inherits it
  waitpid(child, nullptr, 0);
  return link[0];
}

// Returns only if the program cannot be started.
int Exec(std::vector<std::string> words, const LockReport& report) {
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  execvp(arguments.front(), arguments.data());
  const int error = errno;
  report(absl::InvalidArgumentError(absl::StrCat("cannot run ", words.front(), ": ", std::strerror(error))));
  return error == ENOENT ? kNoSuchProgram : kCannotExecute;
}

}  // namespace

int ExecWithLock(client::Client& client, const ClientCommand& command, const LockReport& report) {
  if (getpid() == 1) {
    return report(CommandDidNotRun(absl::FailedPreconditionError(
        "as process 1, it could not be killed if the lock is lost; start the container with an init process, as with "
        "docker run --init")));
  }
  const absl::StatusOr<int> link = StartKeeper(client, command, report);
  if (!link.ok()) return report(CommandDidNotRun(link.status()));
  Turn turn;
  if (read(*link, &turn, sizeof turn) != sizeof turn)
    return report(CommandDidNotRun(absl::InternalError("the process that should hold the lock has ended")));
  if (turn.exit_status != 0) return static_cast<int>(turn.exit_status);
  setenv(LockedCommand::VariableOf(getpid(), turn.lease).c_str(), "1", 1);
  setenv("RAFTLY_LOCK_KEY", absl::StrCat(command.key, "/", turn.lease).c_str(), 1);
  setenv("RAFTLY_LOCK_TOKEN", absl::StrCat(turn.token).c_str(), 1);
  return Exec(command.program, report);
}

}  // namespace raftly
