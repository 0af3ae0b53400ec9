#include "base/descriptor_reserve.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>

#include "base/mutex.h"

namespace raftly {
namespace {

// If the process has run out of file descriptors, a thread that needs one retries at this interval.
constexpr int kOpenRetryMs = 10;

// File descriptors that are kept open as spares, and freed when the process runs out of descriptors. They are global,
// because the limit on open files applies to the whole process.
Mutex reserve_mutex;
std::array<int, 16> reserved_descriptors ABSL_GUARDED_BY(reserve_mutex);
size_t reserved_count ABSL_GUARDED_BY(reserve_mutex) = 0;

bool ReleaseReservedDescriptor() {
  MutexLock lock(reserve_mutex);
  if (reserved_count == 0) return false;
  close(reserved_descriptors[--reserved_count]);
  return true;
}

}  // namespace

void FillDescriptorReserve() {
  MutexLock lock(reserve_mutex);
  while (reserved_count < reserved_descriptors.size()) {
    // Hold a spare descriptor that we can close when we run out. Unlike dup(), open() also takes a slot in the
    // machine-wide table of open files. So closing the spare helps even when that table is full (ENFILE).
    const int fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (fd < 0) return;
    reserved_descriptors[reserved_count++] = fd;
  }
}

int OpenWithDescriptorReserve(absl::FunctionRef<int()> open_file) {
  while (true) {
    const int fd = open_file();
    if (fd >= 0) return fd;
    if (const int error = errno; error != EMFILE && error != ENFILE) {
      FillDescriptorReserve();
      errno = error;
      return fd;
    }
    if (!ReleaseReservedDescriptor()) poll(nullptr, 0, kOpenRetryMs);
  }
}

}  // namespace raftly
