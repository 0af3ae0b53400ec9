#include "chaos/sim/state_files.h"

#include <utility>

#include "chaos/env/sim_disk.h"
#include "raft/adapter/file_storage.h"

namespace raftly {

std::shared_ptr<Storage> NewSimStorage(std::shared_ptr<FileSystem> disk) {
  disk->CreateDirectory("state").IgnoreError();  // cannot fail on a disk without faults
  return NewFileStorage(std::move(disk), "state", /*shown_as=*/"");
}

std::unique_ptr<RawStateMachine> NewScratchMachine(sim::AnyApplication& application, absl::Status* opened) {
  std::unique_ptr<RawStateMachine> machine = application.NewStateMachine();
  if (machine == nullptr || !machine->stored()) return machine;
  const absl::Status status = machine->Open(NewSimStorage(std::make_shared<SimDisk>(DiskSettings{}, /*seed=*/0)));
  if (opened != nullptr) *opened = status;
  return machine;
}

std::unique_ptr<RawStateMachine> CopyMachine(sim::AnyApplication& application, RawStateMachine& source, Index at) {
  constexpr size_t kPartBytes = size_t{1} << 20;
  constexpr int kMaxParts = 100'000;
  std::string snapshot;
  const std::unique_ptr<StateExporter> exporter = source.Save();
  for (int parts = 0; exporter->Read(kPartBytes, snapshot); ++parts) {
    if (parts == kMaxParts) return nullptr;
  }
  std::unique_ptr<RawStateMachine> copy = NewScratchMachine(application);
  std::unique_ptr<StateImporter> importer = copy->Load(source.format().version, at);
  const bool loaded = exporter->Verify().ok() && importer->Write(snapshot).ok() && importer->Finish().ok();
  importer.reset();
  return loaded ? std::move(copy) : nullptr;
}

}  // namespace raftly
