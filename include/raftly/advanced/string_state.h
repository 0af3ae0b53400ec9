// Helpers for state machines with a small state: they save and load it as one string.
//
//   std::unique_ptr<StateExporter> Save() override { return NewStringStateExporter(std::to_string(count_)); }
//   std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
//     return NewStringStateImporter([this](std::string state) { ... return absl::OkStatus(); });
//   }
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "raftly/advanced/raw_state_machine.h"

namespace raftly {

inline std::unique_ptr<StateExporter> NewStringStateExporter(std::string state) {
  class Reader : public StateExporter {
   public:
    explicit Reader(std::string whole) : state_(std::move(whole)) {}
    bool Read(size_t, std::string& out) override {
      out.append(state_);
      return false;
    }

   private:
    const std::string state_;
  };
  return std::make_unique<Reader>(std::move(state));
}

// Returns an importer that calls `load` with the whole state once all its parts have arrived.
inline std::unique_ptr<StateImporter> NewStringStateImporter(std::function<absl::Status(std::string state)> load) {
  class Writer : public StateImporter {
   public:
    explicit Writer(std::function<absl::Status(std::string)> then) : load_(std::move(then)) {}
    absl::Status Write(std::string_view bytes) override {
      state_.append(bytes);
      return absl::OkStatus();
    }
    absl::Status Finish() override { return load_(std::move(state_)); }

   private:
    const std::function<absl::Status(std::string)> load_;
    std::string state_;
  };
  return std::make_unique<Writer>(std::move(load));
}

}  // namespace raftly
