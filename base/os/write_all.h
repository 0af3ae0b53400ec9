// A helper of linux.cc and portable.cc.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <string_view>

namespace raftly::os {

// Writes all of `data`. Returns -1 and sets errno if that fails.
inline int WriteAll(int fd, std::string_view data) {
  while (!data.empty()) {
    const ssize_t written = write(fd, data.data(), data.size());
    if (written < 0 && errno != EINTR) return -1;
    if (written > 0) data.remove_prefix(static_cast<size_t>(written));
  }
  return 0;
}

}  // namespace raftly::os
