// A replicated bank with four accounts. The command "alice bob 30" transfers 30 from alice to bob.
#pragma once

#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>

#include "raftly/state_machine.h"

namespace bank {

using Accounts = std::map<std::string, int>;

inline Accounts OpeningBalances() { return {{"alice", 100}, {"bob", 100}, {"carol", 100}, {"dave", 100}}; }

struct Transfer {
  // Throws if the command is no transfer. A newer version may execute it, so this one must stop instead of declining
  // it.
  explicit Transfer(std::string_view command) {
    std::istringstream words{std::string(command)};
    if (!(words >> from >> to >> amount) || !words.eof())
      throw std::invalid_argument("unknown command: upgrade this node");
  }

  std::string from;
  std::string to;
  int amount = 0;
};

class Bank : public raftly::MemoryStateMachine {
 public:
  std::string Apply(std::string_view command) override {
    const Transfer transfer(command);
    if (transfer.amount <= 0 || transfer.amount > balance(transfer.from)) return "declined";
    accounts_[transfer.to] += transfer.amount;
    accounts_[transfer.from] -= transfer.amount;
    if (accounts_[transfer.from] == 0) accounts_.erase(transfer.from);
    return "done";
  }

  std::string Save() const override {
    std::string state;
    for (const auto& [name, amount] : accounts_) state += name + " " + std::to_string(amount) + "\n";
    return state;
  }

  void Load(std::string_view state) override {
    std::istringstream lines{std::string(state)};
    for (std::string name; lines >> name;) lines >> accounts_[name];
  }

  int balance(const std::string& name) const { return accounts_.contains(name) ? accounts_.at(name) : 0; }
  const Accounts& accounts() const { return accounts_; }

 private:
  Accounts accounts_ = OpeningBalances();  // Empty accounts are closed, so that they need no memory.
};

}  // namespace bank
