// A replicated bank with four accounts. The command "alice bob 30" transfers 30 from alice to bob.
#pragma once

#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <utility>

#include "raft/env/state_machine.h"
#include "raft/env/string_state.h"

namespace bank {

using Accounts = std::map<std::string, int>;

inline Accounts OpeningBalances() { return {{"alice", 100}, {"bob", 100}, {"carol", 100}, {"dave", 100}}; }

struct Transfer {
  explicit Transfer(std::string_view command) { std::istringstream(std::string(command)) >> from >> to >> amount; }

  std::string from;
  std::string to;
  int amount = 0;
};

// Writes one line for each account. Each call of Read writes only one line, so that a large bank never blocks its node.
class Exporter : public raftly::StateExporter {
 public:
  explicit Exporter(const Accounts& accounts) : accounts_(accounts), next_(accounts_.begin()) {}

  bool Read(size_t /*bytes*/, std::string& out) override {
    out += next_->first + " " + std::to_string(next_->second) + "\n";
    return ++next_ != accounts_.end();
  }

 private:
  const Accounts& accounts_;
  Accounts::const_iterator next_;
};

class Bank : public raftly::StateMachine {
 public:
  std::string Apply(const raftly::Entry& entry) override {
    const Transfer transfer(entry.data.view());
    if (!accounts_.contains(transfer.from) || !accounts_.contains(transfer.to)) return "no such account";
    if (transfer.amount <= 0 || transfer.amount > accounts_[transfer.from]) return "declined";
    accounts_[transfer.from] -= transfer.amount;
    accounts_[transfer.to] += transfer.amount;
    return "done";
  }

  Format format() const override { return {.name = "bank", .version = 1}; }
  std::unique_ptr<raftly::StateExporter> Save() override { return std::make_unique<Exporter>(accounts_); }
  std::unique_ptr<raftly::StateImporter> Load(uint32_t /*version*/, raftly::Index /*at*/) override {
    return raftly::NewStringStateImporter([this](const std::string& snapshot) {
      Accounts loaded;
      std::istringstream lines(snapshot);
      for (std::string name; lines >> name;) {
        if (!(lines >> loaded[name])) return absl::DataLossError("the account " + name + " has no balance");
      }
      accounts_ = std::move(loaded);
      return absl::OkStatus();
    });
  }

  const Accounts& accounts() const { return accounts_; }

 private:
  Accounts accounts_ = OpeningBalances();
};

}  // namespace bank
