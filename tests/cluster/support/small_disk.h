// Gives tests a disk that they can fill.
#pragma once

#include <sys/mount.h>

#include <string>

#include "tests/support/process.h"

namespace raftly::test {

// A small file system in memory. ok() returns false if this process may not mount file systems.
class SmallDisk {
 public:
  explicit SmallDisk(const std::string& size)
      : ok_(mount("raftly-test", directory_.path().c_str(), "tmpfs", 0, ("size=" + size).c_str()) == 0) {}
  ~SmallDisk() {
    if (ok_) umount2(directory_.path().c_str(), MNT_DETACH);
  }
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;

  bool ok() const { return ok_; }
  const std::string& path() const { return directory_.path(); }

 private:
  TemporaryDirectory directory_;
  bool ok_;
};

}  // namespace raftly::test
