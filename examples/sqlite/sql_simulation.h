// Tests the SQL service in the simulator. Clients change the stock of three items, which must not become negative.
#pragma once

#include <map>
#include <memory>
#include <sstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "raftly/sim/application.h"
#include "sql_machine.h"

namespace sql {

namespace sim = raftly::sim;

inline constexpr char kReadStock[] = "SELECT item, amount FROM stock ORDER BY item";

// Every write begins with a comment such as "/* nails -3 */", so that the model need not understand SQL.
inline std::string ChangeStock(const std::string& item, int change) {
  return absl::StrCat("/* ", item, " ", change, " */ ",
                      "CREATE TABLE IF NOT EXISTS stock(item PRIMARY KEY, amount CHECK (amount >= 0)) WITHOUT ROWID;",
                      "INSERT OR IGNORE INTO stock VALUES ('", item, "', 0);", "UPDATE stock SET amount = amount + ",
                      change, " WHERE item = '", item, "' RETURNING amount");
}

struct StockModel {
  std::string Execute(const sim::Request& request) {
    if (request.is_read && stock.empty()) return "error no such table: stock";
    if (request.is_read) return "ok " + absl::StrJoin(stock, ";", absl::PairFormatter("|"));
    std::string comment, item;
    int change = 0;
    std::istringstream(request.command) >> comment >> item >> change;
    if ((stock.contains(item) ? stock[item] : 0) + change < 0) return "error CHECK constraint failed: amount >= 0";
    return absl::StrCat("ok ", stock[item] += change);
  }
  bool operator==(const StockModel&) const = default;

  std::map<std::string, int> stock;
};

class SqlSimulation : public sim::Application<SqlMachine> {
 public:
  std::unique_ptr<SqlMachine> NewStateMachine() override { return std::make_unique<SqlMachine>(); }
  // The digest covers the rows and not the file, whose bytes depend on where the batches have ended.
  uint64_t Digest(const SqlMachine& machine) override { return raftly::HashOf(machine.Query(kReadStock)); }
  std::string Read(const SqlMachine& machine, std::string_view query) override { return machine.Query(query); }
  std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(StockModel{}); }
  size_t ExpectedSnapshotBytes() override { return 32 << 10; }

  sim::Request NextRequest(raftly::Random& random, const sim::Client&) override {
    if (random.Chance(200)) return sim::Request::Read(kReadStock);
    const std::string items[] = {"bolts", "nails", "screws"};
    const std::string& item = items[random.Below(3)];
    sim::Request request = sim::Request::Write(ChangeStock(item, static_cast<int>(random.Below(20)) - 9));
    request.retry = random.Chance(500);  // The simulator gives such a write a request id.
    return request;
  }

  std::string DescribeRequest(const sim::Request& request) override {
    return request.is_read ? "the stock" : request.command.substr(3, request.command.find(" */") - 3);
  }
  std::map<std::string, std::string> DescribeState(const SqlMachine& machine) override {
    return {{"stock", machine.Query(kReadStock)}};
  }
};

}  // namespace sql
