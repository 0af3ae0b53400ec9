// Implements two raftly-server commands. -inspect reports the contents of a data directory. -recover repairs the
// directory's identity file, which records the node and the cluster that own the directory.
#pragma once

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/repair/directory_report.h"
#include "raftly/types.h"

namespace raftly {

// The report that -inspect prints. Each line has a label and a value. Lines about problems have the label "wrong".
struct Inspection {
  std::string text;
  bool healthy = true;  // false if any problem was found
};
// `format` is the result of format_0::CheckNotOld.
Inspection Inspect(const DirectoryReport& report, const std::string& directory, const absl::Status& format);

struct RecoverDependencies {
  FileSystem& files;
  std::function<void(const std::string& text)> print;
  // Asks the operator. Returns true only for the answer "yes".
  std::function<bool(const std::string& question)> confirm;
};
// Rebuilds the identity file of `directory` from its log. Asks the operator before changing it. If `self` is not empty,
// the log must belong to that node.
//
// Returns FailedPrecondition if a server is using the directory. Returns DataLoss, with advice in the message, if the
// log is corrupt or missing.
absl::Status Recover(const RecoverDependencies& dependencies, const std::string& directory, const NodeId& self);

}  // namespace raftly
