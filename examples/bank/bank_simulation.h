// Tells the simulator what the bank's clients do, and what must always be true.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "bank.h"
#include "raftly/sim/application.h"

namespace bank {

namespace sim = raftly::sim;

// The bank as it would behave on one machine that never fails.
struct BankModel {
  std::string Execute(const sim::Request& request) {
    if (request.is_read) return std::to_string(accounts[request.command]);
    const Transfer transfer(request.command);
    if (transfer.amount > accounts[transfer.from]) return "declined";
    accounts[transfer.from] -= transfer.amount;
    accounts[transfer.to] += transfer.amount;
    return "done";
  }
  bool operator==(const BankModel&) const = default;

  Accounts accounts = OpeningBalances();
};

class BankSimulation : public sim::Application<Bank> {
 public:
  std::unique_ptr<Bank> NewStateMachine() override { return std::make_unique<Bank>(); }

  uint64_t Digest(const Bank& bank) override {
    std::string text;
    for (const auto& [name, balance] : bank.accounts()) text += name + std::to_string(balance);
    return raftly::HashOf(text);
  }

  sim::Request NextRequest(raftly::Random& random, const sim::Client&) override {
    const std::string names[] = {"alice", "bob", "carol", "dave"};
    const uint64_t from = random.Below(4);
    if (random.Chance(200)) return sim::Request::Read(names[from]);
    const uint64_t to = (from + 1 + random.Below(3)) % 4;
    return sim::Request::Write(names[from] + " " + names[to] + " " + std::to_string(25 * (1 + random.Below(4))));
  }

  std::string Read(const Bank& bank, std::string_view name) override {
    return std::to_string(bank.balance(std::string(name)));
  }

  absl::Status CheckInvariants(const Bank& bank) override {
    int total = 0;
    for (const auto& [name, balance] : bank.accounts()) {
      if (balance < 0) return absl::InternalError(name + " is overdrawn");
      total += balance;
    }
    if (total == 400) return absl::OkStatus();
    return absl::InternalError("the accounts hold " + std::to_string(total) + " in total, not 400");
  }

  std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(BankModel{}); }

  std::string DescribeRequest(const sim::Request& request) override {
    if (request.is_read) return "the balance of " + request.command;
    const Transfer transfer(request.command);
    return transfer.from + " pays " + transfer.to + " " + std::to_string(transfer.amount);
  }

  std::map<std::string, std::string> DescribeState(const Bank& bank) override {
    std::map<std::string, std::string> values;
    for (const auto& [name, balance] : bank.accounts()) values[name] = std::to_string(balance);
    return values;
  }
};

}  // namespace bank
