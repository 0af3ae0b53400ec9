// Calls for which POSIX has no variant, or none that is good enough. These are the only lines that are written for
// macOS and cannot run on Linux.
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

#include "base/os/os.h"

#ifdef __APPLE__
#include <mach-o/dyld.h>
#include <netinet/tcp.h>
#include <pthread/qos.h>
#include <sys/event.h>
#include <sys/mount.h>
#include <sys/proc.h>
#include <sys/sysctl.h>
#else
#include <linux/fs.h>
#include <linux/tcp.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#endif

namespace raftly::os {
namespace {

constexpr size_t kMaxThreadNameLength = 15;

uint64_t HardDescriptorLimit() {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  return limit.rlim_max;
}

#ifdef __APPLE__

// Returns a descriptor that becomes readable when the process ends.
int OpenProcess(pid_t pid) {
  const int queue = kqueue();
  struct kevent exit {};
  EV_SET(&exit, pid, EVFILT_PROC, EV_ADD, NOTE_EXIT, 0, nullptr);
  if (queue < 0 || kevent(queue, &exit, 1, nullptr, 0, nullptr) == 0) return queue;
  close(queue);
  return -1;
}

bool IsZombie(pid_t pid) {
  int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_PID, pid};
  kinfo_proc info{};
  size_t size = sizeof info;
  return sysctl(name, 4, &info, &size, nullptr, 0) == 0 && info.kp_proc.p_stat == SZOMB;
}

// Returns the variables, each ended by a zero byte. The program's arguments precede them.
std::istringstream OpenEnvironment(pid_t pid) {
  int name[] = {CTL_KERN, KERN_PROCARGS2, pid};
  auto size = static_cast<size_t>(sysconf(_SC_ARG_MAX));
  std::string bytes(size, '\0');
  bytes.resize(sysctl(name, 3, bytes.data(), &size, nullptr, 0) == 0 ? size : 0);
  return std::istringstream(bytes);
}

bool ExecHidEnvironment(pid_t /*pid*/, bool /*could_open*/) { return false; }

#else

int OpenProcess(pid_t pid) { return static_cast<int>(syscall(SYS_pidfd_open, pid, 0)); }

// The state is that of the main thread, which may end before the others.
bool IsZombie(pid_t pid) {
  std::ifstream status("/proc/" + std::to_string(pid) + "/status");
  bool main_thread_ended = false;
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("State:\tZ")) main_thread_ended = true;
    if (line == "Threads:\t1") return main_thread_ended;
  }
  return false;
}

std::ifstream OpenEnvironment(pid_t pid) { return std::ifstream("/proc/" + std::to_string(pid) + "/environ"); }

// Returns the fields of /proc/PID/stat from the third on. The second is a name in parentheses, with any characters.
std::istringstream OpenStat(pid_t pid) {
  std::string stat;
  std::getline(std::ifstream("/proc/" + std::to_string(pid) + "/stat"), stat, '\0');
  return std::istringstream(stat.substr(stat.rfind(')') + 1));
}

// Whether an environment that has just seemed empty may have variables after all: either exec has not yet set the
// address of the new program's code, which it does last, or it has finished meanwhile.
bool ExecHidEnvironment(pid_t pid, bool could_open) {
  constexpr size_t kMemorySize = 23, kCodeStart = 26, kArgumentsStart = 48;  // see proc(5)
  constexpr size_t kEnvironmentStart = 50, kEnvironmentEnd = 51;
  std::vector<std::string> fields(3);
  std::istringstream stat = OpenStat(pid);
  for (std::string field; stat >> field;) fields.push_back(field);
  if (fields.size() <= kEnvironmentEnd) return false;  // the process is gone
  // Linux hides the addresses of a process that we may not inspect, and sometimes of one that is beginning an exec.
  if (fields[kCodeStart] == "1") return could_open;
  // The process has ended. The size alone does not prove it, because it can be 0 while exec sets up the stack.
  if (fields[kMemorySize] == "0" && fields[kArgumentsStart] == "0") return false;
  return fields[kCodeStart] == "0" || fields[kEnvironmentStart] != fields[kEnvironmentEnd];
}

#endif

}  // namespace

ProcessWatch::ProcessWatch(pid_t pid) : pid_(pid), fd_(OpenProcess(pid)) {}

ProcessWatch::~ProcessWatch() {
  if (fd_ >= 0) close(fd_);
}

bool ProcessWatch::Ended() {
  if (ended_) return true;
  pollfd process{.fd = fd_, .events = POLLIN, .revents = 0};
  ended_ = fd_ >= 0 ? poll(&process, 1, 0) > 0 : (kill(pid_, 0) != 0 && errno == ESRCH) || IsZombie(pid_);
  return ended_;
}

std::optional<bool> HasInEnvironment(pid_t pid, std::string_view variable) {
  auto environment = OpenEnvironment(pid);
  const bool could_open = environment.good();
  const bool is_empty = environment.peek() == EOF;
  for (std::string previous, found; std::getline(environment, found, '\0'); previous = found) {
    // While bash imports a variable, it replaces the equals sign with a zero byte.
    if (found == variable || previous.append("=").append(found) == variable) return true;
  }
  // An exec empties the open file. If it can still be read, we have seen all of it.
  environment.clear();
  const bool is_complete = !is_empty && environment.seekg(0).peek() != EOF;
  if (!is_complete && ExecHidEnvironment(pid, could_open)) return std::nullopt;
  return false;
}

#ifdef __APPLE__

// fsync leaves the data in the disk's volatile cache. It is only the fallback for file systems that offer no more.
int Sync(int fd) {
  if (fcntl(fd, F_FULLFSYNC) == 0) return 0;
  return errno == ENOTSUP || errno == ENOTTY || errno == EINVAL || errno == EBADF || errno == ENODEV ? fsync(fd) : -1;
}

// APFS overwrites the data of a file in place, unless a snapshot or a clone shares it.
bool DisableCopyOnWrite(int directory) {
  struct statfs info {};
  return fstatfs(directory, &info) != 0 || std::string_view(info.f_fstypename) != "zfs";
}

int64_t ChangedAtNs(const struct stat& info) {
  return info.st_ctimespec.tv_sec * 1'000'000'000 + info.st_ctimespec.tv_nsec;
}

bool MeansDamagedData(int error) { return error == EIO; }

void SetAcknowledgementTimeout(int fd, std::chrono::milliseconds timeout) {
  const auto seconds = static_cast<int>(std::chrono::ceil<std::chrono::seconds>(timeout).count());
  setsockopt(fd, IPPROTO_TCP, TCP_RXT_CONNDROPTIME, &seconds, sizeof seconds);
}

TcpStatus TcpStatusOf(int fd) {
  constexpr int kEstablished = 4;  // TCPS_ESTABLISHED
  tcp_connection_info info{};
  socklen_t size = sizeof info;
  getsockopt(fd, IPPROTO_TCP, TCP_CONNECTION_INFO, &info, &size);
  return {.established = info.tcpi_state == kEstablished, .bytes_received = info.tcpi_rxbytes};
}

std::vector<Process> ListProcesses() {
  int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_ALL};
  size_t size = 0;
  if (sysctl(name, 3, nullptr, &size, nullptr, 0) != 0) return {};
  std::vector<kinfo_proc> all(2 * size / sizeof(kinfo_proc));  // with room for processes that start meanwhile
  size = all.size() * sizeof(kinfo_proc);
  all.resize(sysctl(name, 3, all.data(), &size, nullptr, 0) == 0 ? size / sizeof(kinfo_proc) : 0);
  std::vector<Process> processes;
  for (const kinfo_proc& one : all) processes.push_back({one.kp_proc.p_pid, one.kp_eproc.e_ppid});
  return processes;
}

bool HasSocket(pid_t /*pid*/, int /*fd*/, ino_t /*inode*/) { return false; }

void NameThisThread(const std::string& name) { pthread_setname_np(name.substr(0, kMaxThreadNameLength).c_str()); }

void LowerPriorityOfThisThread(int /*niceness*/) { pthread_set_qos_class_self_np(QOS_CLASS_UTILITY, 0); }

// The hard limit is usually infinite, but poll accepts no more than OPEN_MAX descriptors.
uint64_t HighestDescriptorLimit() { return std::min<uint64_t>(HardDescriptorLimit(), OPEN_MAX); }

std::string ProgramPath() {
  char path[PATH_MAX];
  uint32_t size = sizeof path;
  std::error_code ignored;
  return _NSGetExecutablePath(path, &size) == 0 ? std::filesystem::canonical(path, ignored).string() : "";
}

#else

int Sync(int fd) { return fsync(fd); }

bool DisableCopyOnWrite(int directory) {
  constexpr uint32_t kBtrfs = 0x9123683e, kZfs = 0x2fc12fc1, kBcachefs = 0xca451a4e;
  struct statfs info {};
  fstatfs(directory, &info);
  const auto type = static_cast<uint32_t>(info.f_type);
  if (type != kBtrfs) return type != kZfs && type != kBcachefs;
  int flags = 0;
  if (ioctl(directory, FS_IOC_GETFLAGS, &flags) != 0) return false;
  flags |= FS_NOCOW_FL;
  return ioctl(directory, FS_IOC_SETFLAGS, &flags) == 0;
}

int64_t ChangedAtNs(const struct stat& info) { return info.st_ctim.tv_sec * 1'000'000'000 + info.st_ctim.tv_nsec; }

// File systems report their own failed checksums as EBADMSG or EUCLEAN.
bool MeansDamagedData(int error) { return error == EIO || error == EBADMSG || error == EUCLEAN; }

void SetAcknowledgementTimeout(int fd, std::chrono::milliseconds timeout) {
  const auto timeout_ms = static_cast<unsigned>(timeout.count());
  setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
}

TcpStatus TcpStatusOf(int fd) {
  constexpr int kEstablished = 1;  // TCP_ESTABLISHED, which <linux/tcp.h> does not define
  tcp_info info{};
  socklen_t size = sizeof info;
  getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size);
  return {.established = info.tcpi_state == kEstablished, .bytes_received = info.tcpi_bytes_received};
}

std::vector<Process> ListProcesses() {
  std::error_code error;
  // The /proc of another PID namespace has ids that would mean other processes here.
  if (std::filesystem::read_symlink("/proc/self", error) != std::to_string(getpid())) return {};
  std::vector<Process> processes;
  for (std::filesystem::directory_iterator entry("/proc", error), end; entry != end; entry.increment(error)) {
    Process process;
    if (!(std::istringstream(entry->path().filename().string()) >> process.pid)) continue;
    char state = 0;
    if (OpenStat(process.pid) >> state >> process.parent) processes.push_back(process);
  }
  return processes;
}

// Unlike stat, readlink cannot hang on a file of an unreachable file server.
bool HasSocket(pid_t pid, int fd, ino_t inode) {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/" + std::to_string(pid) + "/fd/" + std::to_string(fd), ignored) ==
         "socket:[" + std::to_string(inode) + "]";
}

void NameThisThread(const std::string& name) {
  pthread_setname_np(pthread_self(), name.substr(0, kMaxThreadNameLength).c_str());
}

// Starts from the main thread's nice value. Our own was copied from the thread that started us, and may be raised.
void LowerPriorityOfThisThread(int niceness) {
  setpriority(PRIO_PROCESS, static_cast<id_t>(gettid()),
              getpriority(PRIO_PROCESS, static_cast<id_t>(getpid())) + niceness);
}

uint64_t HighestDescriptorLimit() { return HardDescriptorLimit(); }

std::string ProgramPath() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).string();
}

#endif

}  // namespace raftly::os
