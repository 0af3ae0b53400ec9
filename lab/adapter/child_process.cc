#include "lab/adapter/child_process.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"

extern char** environ;

namespace raftly::foreign {
namespace {

using namespace std::chrono_literals;

constexpr size_t kMaxErrorOutputBytes = size_t{1} << 20;
constexpr Duration kTimeToCleanUp = 500ms;
constexpr Duration kMaxWait = 250ms;

// The child has a process group of its own, so Ctrl-C in the terminal does not reach it.
std::atomic<pid_t> running_child = 0;

void EndWithChild(int signal) {
  if (const pid_t child = running_child) kill(-child, SIGKILL);
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

void CloseIfOpen(int& fd) {
  if (fd >= 0) close(std::exchange(fd, -1));
}

}  // namespace

absl::StatusOr<std::unique_ptr<ChildProcess>> ChildProcess::Start(std::vector<std::string> command) {
  std::signal(SIGPIPE, SIG_IGN);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    if (std::signal(signal, EndWithChild) == SIG_IGN) std::signal(signal, SIG_IGN);
  }
  std::unique_ptr<ChildProcess> child(new ChildProcess);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  const std::array ours = {&child->input_, &child->output_, &child->errors_};
  std::array theirs = {-1, -1, -1};
  int error = 0;
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    std::array<int, 2> ends{};
    if (pipe(ends.data()) != 0) {
      error = errno;
      break;
    }
    for (const int end : ends) fcntl(end, F_SETFD, FD_CLOEXEC);
    if (stream == STDIN_FILENO) std::swap(ends[0], ends[1]);
    fcntl(*ours[stream] = ends[0], F_SETFL, O_NONBLOCK);
    posix_spawn_file_actions_adddup2(&files, theirs[stream] = ends[1], stream);
  }
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  std::vector<char*> arguments;
  arguments.reserve(command.size() + 1);
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  pid_t pid = 0;
  if (error == 0) error = posix_spawnp(&pid, arguments[0], &files, &attributes, arguments.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  for (int& end : theirs) CloseIfOpen(end);
  if (error != 0) return absl::UnavailableError(absl::StrCat("cannot start: ", command[0], ": ", std::strerror(error)));
  running_child = child->pid_ = pid;
  child->started_ = SteadyNow();
  return child;
}

ChildProcess::~ChildProcess() {
  if (pid_ != 0) Reap();
  for (int* fd : {&input_, &output_, &errors_}) CloseIfOpen(*fd);
}

void ChildProcess::SetTimeout(Duration timeout) { time_left_ = timeout_ = timeout; }

absl::Status ChildProcess::WriteLine(const std::string& line) {
  const std::string bytes = line + "\n";
  if (write(input_, bytes.data(), bytes.size()) == std::ssize(bytes)) return absl::OkStatus();
  // A child that reads each request before it replies never fills the pipe.
  return absl::UnavailableError(errno == EPIPE ? Reap() : "replies without reading the requests");
}

absl::StatusOr<std::string> ChildProcess::ReadLine() {
  std::string line;
  while (line.size() <= kMaxLineBytes) {
    const absl::StatusOr<std::string> bytes = ReadOutput();
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) return absl::UnavailableError(Reap());
    line += *bytes;
    if (bytes->find('\n') != std::string::npos) return line;
  }
  return absl::ResourceExhaustedError(absl::StrCat("has written a line of more than ", kMaxLineBytes >> 20, " MiB"));
}

const std::string& ChildProcess::LastErrorOutput() {
  ReadErrorOutput();
  return error_output_;
}

void ChildProcess::DiscardErrorOutput() {
  ReadErrorOutput();
  error_output_.clear();
}

Duration ChildProcess::Age() const { return SteadyNow() - started_; }

absl::StatusOr<std::string> ChildProcess::ReadOutput() {
  while (time_left_ > Duration()) {
    if (!Await(output_)) continue;
    char buffer[16 << 10];
    if (const ssize_t size = read(output_, buffer, sizeof buffer); size >= 0) return std::string(buffer, buffer + size);
  }
  return absl::DeadlineExceededError(absl::StrCat("has used up the ", timeout_ / 1s, " s that --timeout allows. It ",
                                                  "hangs, or it does not end each line with a newline and flush it"));
}

bool ChildProcess::Await(int fd) {
  const Time begin = SteadyNow();
  std::array<pollfd, 2> streams = {{{fd, POLLIN, 0}, {errors_, POLLIN, 0}}};
  poll(streams.data(), streams.size(), static_cast<int>(kMaxWait / 1ms));
  if (streams[1].revents != 0) ReadErrorOutput();
  // A longer wait means that the lab itself was suspended, which is not the child's fault.
  time_left_ -= std::min(SteadyNow() - begin, kMaxWait);
  return streams[0].revents != 0;
}

void ChildProcess::ReadErrorOutput() {
  char buffer[64 << 10];  // the capacity of a pipe
  const ssize_t size = errors_ < 0 ? -1 : read(errors_, buffer, sizeof buffer);
  if (size == 0) CloseIfOpen(errors_);
  if (size > 0) error_output_.append(buffer, buffer + size);
  if (error_output_.size() > kMaxErrorOutputBytes) error_output_.erase(0, error_output_.size() - kMaxErrorOutputBytes);
}

std::string ChildProcess::Reap() {
  CloseIfOpen(input_);
  SetTimeout(kTimeToCleanUp);
  // A child may close its output before it has ended, but its standard error usually stays open until then.
  while (errors_ >= 0 && time_left_ > Duration()) Await(-1);
  const bool lingers = errors_ >= 0;
  kill(-pid_, SIGKILL);
  running_child = 0;
  int status = 0;
  waitpid(std::exchange(pid_, 0), &status, 0);
  if (WIFEXITED(status)) return absl::StrCat("has exited with status ", WEXITSTATUS(status));
  if (lingers) return "has closed its standard input or output";
  return absl::StrCat("was ended by signal ", WTERMSIG(status), " (", strsignal(WTERMSIG(status)), ")");
}

}  // namespace raftly::foreign
