// The key-value server as raftly-sim tests it: with the server's own code for -restore. KvApplication cannot contain
// that code, because the lab's engine has no server/app.
#pragma once

#include <string>

#include "chaos/kv/kv_application.h"

namespace raftly {

class RestorableKvApplication : public KvApplication {
 public:
  using KvApplication::KvApplication;

  bool CanRestore() override { return true; }
  absl::Status Restore(FileSystem& files, const sim::RestoreRequest& request) override;
  absl::Status CheckMayStart(FileSystem& files, const std::string& directory) override;
  uint64_t DigestAfterRestore(uint64_t digest, Index index) override;
};

}  // namespace raftly
