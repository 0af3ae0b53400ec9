// Simulates a wall clock that jumps. Preload this library into a server, and set CLOCK_JUMP_FILE to a path. The
// server's wall clock is two hours ahead while that file exists. In the same way, SUSPEND_FILE advances
// CLOCK_BOOTTIME, as if the machine had been suspended for two hours.
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <ctime>

extern "C" int clock_gettime(clockid_t id, timespec* now) noexcept {
  if (syscall(SYS_clock_gettime, id, now) != 0) return -1;
  if (id != CLOCK_REALTIME && id != CLOCK_BOOTTIME) return 0;
  const int saved_errno = errno;
  const char* const file = std::getenv(id == CLOCK_REALTIME ? "CLOCK_JUMP_FILE" : "SUSPEND_FILE");
  if (file != nullptr && access(file, F_OK) == 0) now->tv_sec += 7200;
  errno = saved_errno;
  return 0;
}
