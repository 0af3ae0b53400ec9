// The variants that only Linux offers. They are faster than those in portable.cc, or keep secrets off the disk.
#ifdef __linux__

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "base/os/os.h"
#include "base/os/write_all.h"

namespace raftly::os {
namespace {

class EpollWatcher final : public SocketWatcher {
 public:
  EpollWatcher(int epoll, const Wakeup& wakeup) : epoll_(epoll), wakeup_(wakeup) {}
  ~EpollWatcher() override { close(epoll_); }

  int Add(int fd, uint32_t events, void* tag) const {
    epoll_event event{.events = events, .data = {.ptr = tag}};
    return epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &event);
  }

  int Watch(int fd, AwaitedEvents& /*awaited*/, void* tag) override {
    return Add(fd, EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, tag);
  }

  void Unwatch(int fd) override { epoll_ctl(epoll_, EPOLL_CTL_DEL, fd, nullptr); }

  std::span<const Event> Wait(std::chrono::milliseconds timeout) override {
    std::array<epoll_event, kBatch> ready;
    const int count = epoll_wait(epoll_, ready.data(), kBatch, static_cast<int>(timeout.count()));
    size_t used = 0;
    for (int i = 0; i < count; ++i) {
      if (ready[i].data.ptr == nullptr) {
        wakeup_.Clear();
      } else {
        events_[used++] = {ready[i].data.ptr, (ready[i].events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0};
      }
    }
    return std::span(events_).first(used);
  }

 private:
  static constexpr int kBatch = 64;

  const int epoll_;
  const Wakeup& wakeup_;
  std::array<Event, kBatch> events_{};
};

}  // namespace

int SyncData(int fd) { return fdatasync(fd); }

int Allocate(int fd, uint64_t from, uint64_t to) {
  const int result = fallocate(fd, 0, static_cast<off_t>(from), static_cast<off_t>(to - from));
  if (result != 0 && errno == ENOSYS) errno = EOPNOTSUPP;
  return result;
}

void StartWriteback(int fd, uint64_t from, uint64_t to) {
  sync_file_range(fd, static_cast<off64_t>(from), static_cast<off64_t>(to - from), SYNC_FILE_RANGE_WRITE);
}

void DropCache(int fd) { posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); }

PrivateFile::~PrivateFile() {
  if (fd_ >= 0) close(fd_);
}

// The file exists only in memory, and its path names the descriptor. So a new file takes over the old one's number.
int PrivateFile::Write(std::string_view contents) {
  const int fd = memfd_create("raftly-private", MFD_CLOEXEC);
  if (fd < 0) return -1;
  int result = WriteAll(fd, contents);
  if (result == 0 && fd_ < 0) {
    path_ = "/proc/self/fd/" + std::to_string(fd);
    fd_ = fd;
    return 0;
  }
  if (result == 0) result = DuplicateOnto(fd, fd_);
  close(fd);
  return result;
}

int NewTcpSocket(int family) { return socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0); }

int Accept(int listener, sockaddr* from, socklen_t* size) {
  return accept4(listener, from, size, SOCK_CLOEXEC | SOCK_NONBLOCK);
}

int DuplicateOnto(int fd, int target) { return dup3(fd, target, O_CLOEXEC) < 0 ? -1 : 0; }

Wakeup::Wakeup() : read_fd_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)), write_fd_(read_fd_) {}

Wakeup::~Wakeup() {
  if (read_fd_ >= 0) close(read_fd_);
}

void Wakeup::Signal() const { eventfd_write(write_fd_, 1); }

void Wakeup::Clear() const {
  eventfd_t ignored = 0;
  eventfd_read(read_fd_, &ignored);
}

std::unique_ptr<SocketWatcher> SocketWatcher::Create(const Wakeup& wakeup) {
  const int epoll = epoll_create1(EPOLL_CLOEXEC);
  if (epoll < 0) return nullptr;
  auto watcher = std::make_unique<EpollWatcher>(epoll, wakeup);
  return watcher->Add(wakeup.fd(), EPOLLIN, nullptr) == 0 ? std::move(watcher) : nullptr;
}

}  // namespace raftly::os

#endif
