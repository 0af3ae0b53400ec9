// A small application for tests, in memory and on disk. Its state is the list of the commands that it has applied.
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>

#include "absl/status/status.h"
#include "raftly/state_machine.h"

namespace raftly::test {

enum class Kind {
  kMemory,
  kDisk,      // Every Apply is durable at once.
  kLazyDisk,  // Only Sync writes to the disk, so a restart loses the later batches.
};

// Counts the calls of an application's methods, and makes them block or fail. Thread-safe.
class Probe {
 public:
  enum class Fault { kNone, kBlock, kThrow, kError };

  // `method` is "Open", "Apply", "Sync", "Save", "Export" or "Load". "Apply" counts commands, not batches.
  void Set(const std::string& method, Fault fault);
  void Clear();
  int calls(const std::string& method) const;
  // Version 1 of the application stops on a command or a snapshot that contains "v2".
  void SetVersion(int version) { version_ = version; }
  void CheckVersionOf(std::string_view data) const {
    if (version_ < 2 && data.find("v2") != data.npos) throw std::runtime_error("upgrade this node");
  }

  // The application calls this at the start of each method.
  absl::Status Enter(const std::string& method);

 private:
  std::atomic<int> version_ = 2;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Fault> faults_;
  std::map<std::string, int> calls_;
};

struct AnyJournal {
  virtual ~AnyJournal() = default;
  virtual StateMachine& machine() = 0;

  // Each command adds its text up to the first space, and a semicolon. Its result is the number of commands so far.
  std::string text;
};

// A journal on disk keeps everything in the file "journal".
std::unique_ptr<AnyJournal> NewJournal(Kind kind, Probe& probe);

}  // namespace raftly::test
