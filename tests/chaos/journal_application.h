// An application for the simulator's tests whose clients repeat writes, and whose state is large and grows. The state
// is one text. A write appends its command unless the text already contains it, and returns the command's offset.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "raftly/sim/application.h"

namespace raftly::test {

struct JournalState {
  std::string Execute(const sim::Request& request) {
    if (request.is_read) return std::to_string(text.size());
    if (text.find(request.command) == std::string::npos) text += request.command;
    return std::to_string(text.find(request.command));
  }
  bool operator==(const JournalState&) const = default;

  std::string text;
};

// Each snapshot begins with `padding` bytes that carry no information.
class Journal : public RawStateMachine {
 public:
  explicit Journal(size_t padding) : padding_(padding) {}

  std::string Apply(const Entry& entry) override {
    if (entry.type != EntryType::kNormal || entry.data.empty()) return "";
    return state.Execute(sim::Request::Write(std::string(entry.data.view())));
  }
  Format format() const override { return {"journal", 1}; }
  std::unique_ptr<StateExporter> Save() override {
    return std::make_unique<Exporter>(std::string(padding_, '.') + state.text);
  }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override { return std::make_unique<Importer>(*this); }

  JournalState state;

 private:
  struct Exporter : StateExporter {
    explicit Exporter(std::string all) : data(std::move(all)) {}
    bool Read(size_t bytes, std::string& out) override {
      out.append(data, offset, bytes);
      offset += bytes;
      return offset < data.size();
    }
    const std::string data;
    size_t offset = 0;
  };
  struct Importer : StateImporter {
    explicit Importer(Journal& target) : journal(target) {}
    absl::Status Write(std::string_view bytes) override {
      data += bytes;
      return absl::OkStatus();
    }
    absl::Status Finish() override {
      journal.state.text = data.substr(journal.padding_);
      return absl::OkStatus();
    }
    Journal& journal;
    std::string data;
  };

  const size_t padding_;
};

class JournalApplication : public sim::Application<Journal> {
 public:
  JournalApplication(const sim::Profile& profile, size_t snapshot_padding, size_t command_padding)
      : profile_(profile), snapshot_padding_(snapshot_padding), command_padding_(command_padding) {}

  std::unique_ptr<Journal> NewStateMachine() override { return std::make_unique<Journal>(snapshot_padding_); }
  uint64_t Digest(const Journal& journal) override { return HashOf(journal.state.text); }
  sim::Request NextRequest(Random& random, const sim::Client& client) override {
    if (random.Chance(profile_.read_permille)) return sim::Request::Read("size");
    return {.command = "<" + std::to_string(client.operation) + std::string(command_padding_, '.') + ">",
            .retry = profile_.retries || client.id < profile_.complex_clients};
  }
  std::string Read(const Journal& journal, std::string_view) override {
    return std::to_string(journal.state.text.size());
  }
  std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(JournalState{}); }
  size_t ExpectedSnapshotBytes() override { return 1000 * command_padding_; }

 private:
  const sim::Profile profile_;
  const size_t snapshot_padding_;
  const size_t command_padding_;
};

}  // namespace raftly::test
