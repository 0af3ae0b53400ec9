// Hides the type of an application's state machine, so that the simulator need not be a template.
//
//   const sim::ApplicationFactory factory = sim::FactoryOf<CounterTest>();
#pragma once

#include <concepts>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include "raftly/advanced/adapter.h"
#include "raftly/sim/application.h"

namespace raftly::sim {

using AnyApplication = Application<RawStateMachine>;
// Creates the application for one run. Several threads may call a factory at the same time.
using ApplicationFactory = std::function<std::unique_ptr<AnyApplication>(const Profile&)>;

// Forwards all calls to an application. Each state machine that it receives must come from its own NewStateMachine.
template <class Machine>
class ErasedApplication final : public AnyApplication {
 public:
  explicit ErasedApplication(std::unique_ptr<Application<Machine>> typed) : typed_(std::move(typed)) {}

  std::unique_ptr<RawStateMachine> NewStateMachine() override {
    std::unique_ptr<Machine> machine = typed_->NewStateMachine();
    if constexpr (kIsRaw) {
      return machine;
    } else {
      return machine == nullptr ? nullptr : Adapt(std::move(machine), "simulation");
    }
  }
  NodeOptions Options() override { return typed_->Options(); }
  uint64_t Digest(const RawStateMachine& machine) override { return typed_->Digest(Cast(machine)); }
  Request NextRequest(Random& random, const Client& client) override { return typed_->NextRequest(random, client); }
  std::string Read(const RawStateMachine& machine, std::string_view query) override {
    return typed_->Read(Cast(machine), query);
  }
  absl::Status CheckInvariants(const RawStateMachine& machine) override {
    return typed_->CheckInvariants(Cast(machine));
  }
  std::unique_ptr<Model> NewModel() override { return typed_->NewModel(); }
  std::vector<std::string> KeysOf(const Operation& operation) override { return typed_->KeysOf(operation); }
  std::string DescribeRequest(const Request& request) override { return typed_->DescribeRequest(request); }
  std::string DescribeResponse(const Request& request, std::string_view response) override {
    return typed_->DescribeResponse(request, response);
  }
  std::map<std::string, std::string> DescribeState(const RawStateMachine& machine) override {
    return typed_->DescribeState(Cast(machine));
  }
  size_t ExpectedSnapshotBytes() override { return typed_->ExpectedSnapshotBytes(); }
  void OnClusterCreated(const std::function<Time()>& now) override { typed_->OnClusterCreated(now); }
  absl::Status OnApplied(int node, const Entry& entry, const RawStateMachine& machine) override {
    return typed_->OnApplied(node, entry, Cast(machine));
  }
  absl::Status OnResponse(std::string_view command, Index index, std::string_view response) override {
    return typed_->OnResponse(command, index, response);
  }
  absl::Status OnCompleted(const Operation& operation) override { return typed_->OnCompleted(operation); }
  absl::Status CheckEventually(const RawStateMachine& machine) override {
    return typed_->CheckEventually(Cast(machine));
  }
  absl::Status CheckFinalState(const RawStateMachine& machine, const History& history) override {
    return typed_->CheckFinalState(Cast(machine), history);
  }
  bool Succeeded(const Operation& operation) override { return typed_->Succeeded(operation); }
  Proposal BeforePropose(const RawStateMachine& machine, std::string command) override {
    return typed_->BeforePropose(Cast(machine), std::move(command));
  }
  std::shared_ptr<void> StartBackgroundWork(RawStateMachine& machine, RaftNode& node, EventLoop& loop) override {
    return typed_->StartBackgroundWork(const_cast<Machine&>(Cast(machine)), node, loop);
  }
  bool StretchesSnapshots() override { return typed_->StretchesSnapshots(); }
  std::optional<std::string> LargeWrite(size_t bytes) override { return typed_->LargeWrite(bytes); }
  std::optional<std::string> WriteOfBytes(std::string_view value) override { return typed_->WriteOfBytes(value); }
  std::optional<std::string> WriteToCorrupt(std::string_view name) override { return typed_->WriteToCorrupt(name); }
  Bytes MemoryToCorrupt(const RawStateMachine& machine, std::string_view name) override {
    return typed_->MemoryToCorrupt(Cast(machine), name);
  }
  bool CanRestore() override { return typed_->CanRestore(); }
  absl::Status Restore(FileSystem& files, const RestoreRequest& request) override {
    return typed_->Restore(files, request);
  }
  absl::Status CheckMayStart(FileSystem& files, const std::string& directory) override {
    return typed_->CheckMayStart(files, directory);
  }
  uint64_t DigestAfterRestore(uint64_t digest, Index index) override {
    return typed_->DigestAfterRestore(digest, index);
  }
  void OnRestored(const RawStateMachine& machine, Index index) override { typed_->OnRestored(Cast(machine), index); }

 private:
  static constexpr bool kIsRaw = std::derived_from<Machine, RawStateMachine>;

  static const Machine& Cast(const RawStateMachine& machine) {
    if constexpr (kIsRaw) {
      return static_cast<const Machine&>(machine);
    } else {
      return static_cast<const Machine&>(static_cast<const Adapter&>(machine).inner());
    }
  }

  const std::unique_ptr<Application<Machine>> typed_;
};

template <class App>
std::unique_ptr<AnyApplication> Erase(std::unique_ptr<App> application) {
  return std::make_unique<ErasedApplication<typename App::MachineType>>(std::move(application));
}

// Returns a factory that creates App(profile, arguments...), or App(arguments...) if App takes no Profile.
template <class App, class... Arguments>
ApplicationFactory FactoryOf(Arguments... arguments) {
  static_assert(!std::is_abstract_v<App>, "an application must override NewStateMachine, Digest, NextRequest and Read");
  return [arguments...]([[maybe_unused]] const Profile& profile) {
    if constexpr (std::is_constructible_v<App, const Profile&, const Arguments&...>) {
      return Erase(std::make_unique<App>(profile, arguments...));
    } else {
      return Erase(std::make_unique<App>(arguments...));
    }
  };
}

}  // namespace raftly::sim
