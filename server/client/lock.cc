#include "server/client/lock.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "server/client/endpoints.h"

extern char** environ;  // NOLINT(readability-redundant-declaration): macOS declares it in no header

namespace raftly {
namespace {

constexpr std::chrono::milliseconds kLockPollInterval{10};
constexpr std::chrono::seconds kKillAfter{2};
// The exit statuses that shells use.
constexpr int kCannotExecute = 126, kNoSuchProgram = 127, kEndedBySignal = 128;

using Report = std::function<void(const absl::Status&)>;

std::atomic<int> caught_signal = 0;
// While this is true, Ctrl-C reaches the program by itself. Many programs would take a second one as "abort at once".
std::atomic<bool> program_shares_terminal = false;

void CatchSignals() {
  struct sigaction action {};
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  action.sa_sigaction = [](int number, siginfo_t* info, void*) {
    const bool from_keyboard = (number == SIGINT || number == SIGQUIT) && info->si_code != SI_USER;
    if (!from_keyboard || !program_shares_terminal) caught_signal = number;
  };
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2}) {
    struct sigaction before {};
    sigaction(number, nullptr, &before);
    if (before.sa_handler != SIG_IGN) sigaction(number, &action, nullptr);  // respects nohup
  }
  std::signal(SIGCHLD, SIG_DFL);  // if it is ignored, the kernel discards the program's status
}

struct LockQueue {
  uint64_t index = 0;                    // the log index at which the reading began
  std::map<uint64_t, std::string> keys;  // of the holder and the waiters, by version
};

absl::StatusOr<LockQueue> ReadQueue(client::Client& client, const std::string& prefix) {
  LockQueue queue;
  for (std::optional<std::string> after = ""; after;) {
    const auto page = client.List({.prefix = prefix, .after = *after, .limit = 1000, .values = false});
    if (!page.ok()) return page.status();
    if (after->empty()) queue.index = page->index;
    for (const client::KeyValue& found : page->keys) {
      // The keys of another lock NAME/part do not wait for this lock.
      if (found.key.find('/', prefix.size()) == std::string::npos) queue.keys[found.version] = found.key;
    }
    after = page->next;
  }
  return queue;
}

// Joins the queue, and returns the fencing token when no earlier key is left.
absl::StatusOr<uint64_t> AwaitTurn(client::Client& client, const std::string& prefix, uint64_t lease,
                                   const std::stop_token& stop, const Report& report) {
  const std::string key = absl::StrCat(prefix, lease);
  const absl::StatusOr<uint64_t> token = client.Put(key, "", {.lease = lease});
  if (!token.ok()) return token.status();
  while (true) {
    const absl::StatusOr<LockQueue> queue = ReadQueue(client, prefix);
    if (!queue.ok()) return queue.status();
    const auto own = queue->keys.find(*token);
    if (own == queue->keys.end()) return absl::NotFoundError(key + " was deleted while it waited for the lock");
    if (own == queue->keys.begin()) return *token;
    const std::string& predecessor = std::prev(own)->second;
    // For example, `import` has copied the key without its lease.
    const std::optional<uint64_t> its_lease = ParseNumber<uint64_t>(predecessor.substr(prefix.size()));
    if ((!its_lease || absl::IsNotFound(client.GetLease(*its_lease).status())) && client.Get(predecessor).ok()) {
      report(
          absl::UnavailableError(absl::StrCat("waiting for the key ", predecessor,
                                              ", which may never expire: it names no lease that this client can see")));
    }
    absl::Status watched = client.Watch(
        {.prefix = predecessor, .from = queue->index + 1},
        [&](const client::Change& change) { return change.key != predecessor; }, stop);
    if (!watched.ok() && !absl::IsOutOfRange(watched)) return watched;
  }
}

class LockedProgram {
 public:
  explicit LockedProgram(const Report& report) : report_(report) {}

  // Returns 0, or the errno of the failure.
  int Start(std::vector<std::string> arguments, const std::string& key, uint64_t token) {
    std::vector<std::string> variables = {"RAFTLY_LOCK_KEY=" + key, absl::StrCat("RAFTLY_LOCK_TOKEN=", token)};
    for (char** variable = environ; *variable != nullptr; ++variable) {
      const std::string_view text = *variable;
      if (!text.starts_with("RAFTLY_LOCK_KEY=") && !text.starts_with("RAFTLY_LOCK_TOKEN="))
        variables.emplace_back(text);
    }
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    if (own_group_) posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    const int error = posix_spawnp(&pid_, arguments.front().c_str(), nullptr, &attributes, Pointers(arguments).data(),
                                   Pointers(variables).data());
    posix_spawnattr_destroy(&attributes);
    if (error == 0) FollowProcessGroup();
    return error;
  }

  // Waits briefly, passes a caught signal on, and returns the exit status if the program has ended.
  std::optional<int> Poll() {
    client::SleepUntil(client::Clock::now() + kLockPollInterval, {});
    if (!status_) FollowProcessGroup();
    if (const int number = caught_signal.exchange(0)) Interrupt(number);
    int status = 0;
    if (status_ || waitpid(pid_, &status, WNOHANG | WUNTRACED) != pid_) return status_;
    if (!WIFSTOPPED(status)) {
      status_ = WIFEXITED(status) ? WEXITSTATUS(status) : kEndedBySignal + WTERMSIG(status);
    } else if (own_group_ && (WSTOPSIG(status) == SIGTTIN || WSTOPSIG(status) == SIGTTOU)) {
      report_(absl::UnavailableError(
          "the command has stopped, because it may use the terminal only if the input is not redirected"));
    }
    return status_;
  }

  // Ends the program, and the other processes of its group.
  void Terminate() {
    Interrupt(SIGTERM);
    for (const auto end = client::Clock::now() + kKillAfter; Send(0) && client::Clock::now() < end;) Poll();
    Send(SIGKILL);
    while (!status_) Poll();
  }

 private:
  static std::vector<char*> Pointers(std::vector<std::string>& strings) {
    std::vector<char*> pointers(strings.size() + 1);
    for (size_t i = 0; i < strings.size(); ++i) pointers[i] = strings[i].data();
    return pointers;
  }

  // A program can leave our group by itself, as `timeout` does.
  void FollowProcessGroup() const {
    program_shares_terminal = getpgid(pid_) == getpgrp();
    if (program_shares_terminal) return;
    // These would stop the keep-alives, but not the program.
    for (const int number : {SIGTSTP, SIGTTIN, SIGTTOU}) std::signal(number, SIG_IGN);
  }

  void Interrupt(int number) const {
    Send(number);
    Send(SIGCONT);  // a stopped program would not react
  }
  // Returns false if no process is left.
  bool Send(int number) const { return own_group_ ? kill(-pid_, number) == 0 : !status_ && kill(pid_, number) == 0; }

  const Report& report_;
  const bool own_group_ = isatty(STDIN_FILENO) == 0;  // only the foreground group may read a terminal
  pid_t pid_ = 0;
  std::optional<int> status_;
};

absl::StatusOr<int> RunWithLease(client::Client& client, const ClientCommand& command, uint64_t lease,
                                 const Report& report) {
  std::promise<absl::Status> on_lost;
  std::future<absl::Status> loss = on_lost.get_future();
  const auto held = client.HoldLease(lease, [&](const absl::Status& why) { on_lost.set_value(why); });
  if (!held.ok()) return held.status();

  const std::string prefix = command.key + "/";
  std::stop_source stop;
  auto turn =
      std::async(std::launch::async, [&] { return AwaitTurn(client, prefix, lease, stop.get_token(), report); });
  while (turn.wait_for(kLockPollInterval) != std::future_status::ready) {
    if (caught_signal != 0 || (*held)->may_be_lost()) stop.request_stop();
  }
  const absl::StatusOr<uint64_t> token = turn.get();
  if (caught_signal != 0) return kEndedBySignal + caught_signal;
  if ((*held)->may_be_lost()) return loss.get();
  if (!token.ok()) return token.status();

  LockedProgram program(report);
  if (const int error = program.Start(command.program, absl::StrCat(prefix, lease), *token)) {
    report(
        absl::InvalidArgumentError(absl::StrCat("cannot run ", command.program.front(), ": ", std::strerror(error))));
    return error == ENOENT ? kNoSuchProgram : kCannotExecute;
  }
  for (std::optional<int> status; !(*held)->may_be_lost(); status = program.Poll()) {
    if (status) return *status;
  }
  program.Terminate();
  report(absl::UnavailableError(
      absl::StrCat("the lock may have been lost while the command ran: ", loss.get().message())));
  return 1;
}

// It does not matter to the user whether a write for the lock was executed, because the lease takes it along.
absl::Status CommandDidNotRun(const absl::Status& why) {
  return {absl::IsDeadlineExceeded(why) ? absl::StatusCode::kUnavailable : why.code(),
          absl::StrCat("the command did not run: ", why.message())};
}

}  // namespace

absl::StatusOr<int> RunWithLock(client::Client& client, const ClientCommand& command, const Report& report) {
  const absl::StatusOr<client::Lease> lease = client.GrantLease(command.ttl);
  if (!lease.ok()) return CommandDidNotRun(lease.status());
  CatchSignals();
  const absl::StatusOr<int> status = RunWithLease(client, command, lease->id, report);
  if (const absl::Status revoked = client.RevokeLease(lease->id); !revoked.ok() && !absl::IsNotFound(revoked)) {
    report(absl::UnavailableError(
        absl::StrCat("lease ", lease->id, " may block the lock until it expires: ", revoked.message())));
  }
  if (!status.ok()) return CommandDidNotRun(status.status());
  return *status;
}

}  // namespace raftly
