// The files of a simulated DiskStateMachine. The process can crash between any two of its changes to them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "raftly/sim/random.h"
#include "raftly/state_machine.h"

namespace raftly {

// Decides which calls of a state machine are interrupted. It outlives the processes of a node.
struct CrashPlan {
  Random random;
  std::map<std::string, uint64_t> changes_of_last_call = {};  // by the name of the method
};

class CrashingStorage : public Storage {
 public:
  CrashingStorage(std::shared_ptr<Storage> inner, CrashPlan& plan) : inner_(std::move(inner)), plan_(plan) {}

  // Runs a method of the state machine. With the given chance, all changes from a random one on fail. The result is
  // then Aborted, and the caller must end the process.
  absl::Status Run(const std::string& method, uint32_t crash_permille, absl::FunctionRef<absl::Status()> call);
  bool crashed() const { return crashed_; }

  std::string directory() const override { return {}; }
  absl::StatusOr<std::vector<std::string>> List() override { return inner_->List(); }
  absl::StatusOr<uint64_t> Size(const std::string& name) override { return inner_->Size(name); }
  absl::StatusOr<std::string> Read(const std::string& name, uint64_t offset, uint64_t size) override {
    return inner_->Read(name, offset, size);
  }
  absl::Status Write(const std::string& name, uint64_t offset, std::string_view data) override {
    return Change([&] { return inner_->Write(name, offset, data); });
  }
  absl::Status Truncate(const std::string& name, uint64_t size) override {
    return Change([&] { return inner_->Truncate(name, size); });
  }
  absl::Status Sync(const std::string& name) override {
    return Change([&] { return inner_->Sync(name); });
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    return Change([&] { return inner_->Rename(from, to); });
  }
  absl::Status Remove(const std::string& name) override {
    return Change([&] { return inner_->Remove(name); });
  }

 private:
  absl::Status Change(absl::FunctionRef<absl::Status()> change);

  const std::shared_ptr<Storage> inner_;
  CrashPlan& plan_;
  uint64_t changes_ = 0;  // of the current call
  std::optional<uint64_t> crash_after_;
  bool crashed_ = false;
};

}  // namespace raftly
