#include "tests/core/support/transcript.h"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <sstream>
#include <vector>

#include "raftly/advanced/check.h"
#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using Words = std::vector<std::string>;

const std::map<std::string, bool Protections::*>& Switches() {
  static const std::map<std::string, bool Protections::*> switches = {
      {"pre_vote", &Protections::pre_vote},
      {"check_quorum", &Protections::check_quorum},
      {"stickiness", &Protections::stickiness},
      {"current_term_commit", &Protections::current_term_commit},
      {"read_confirmation", &Protections::read_confirmation},
      {"election_restriction", &Protections::election_restriction},
  };
  return switches;
}

class TranscriptRunner {
 public:
  // Runs one command of the script, and returns its output.
  std::vector<std::string> Do(const std::string& line) {
    std::istringstream stream(line);
    Words words;
    for (std::string word; stream >> word;) words.push_back(word);
    const std::string command = words.at(0);
    words.erase(words.begin());
    const auto known = Commands().find(command);
    if (known == Commands().end()) return {"unknown command: " + command};
    known->second(*this, words);
    if (!cluster_) return {};
    cluster_->Collect();
    return std::exchange(cluster_->trace, {});
  }

 private:
  using Command = std::function<void(TranscriptRunner&, const Words&)>;
  static const std::map<std::string, Command>& Commands();

  VirtualCluster& cluster() { return *cluster_; }

  void Nodes(const Words& words) {
    start_ = {.servers = std::stoul(words.at(0))};
    for (size_t i = 1; i < words.size(); ++i) {
      start_.protections.*Switches().at(words[i].substr(0, words[i].find('='))) = false;
    }
    cluster_.emplace(start_);
  }

  void GiveLog(const Words& words) {
    std::string log;
    for (size_t i = 1; i < words.size(); ++i) log += words[i] + " ";
    NodeSetup own = start_;
    own.log = log;
    own.seed = static_cast<unsigned char>(words.at(0)[0]);
    cluster().Replace(words.at(0), own);
  }

  void Tick(const Words& words) {
    for (const NodeId& node : cluster().names()) {
      cluster()[node].Wait(std::chrono::milliseconds(std::stoi(words.at(0))));
    }
  }

  void Disk(const Words& words) {
    for (const NodeId& node : words.empty() ? cluster().names() : words) cluster().FinishWrites(node);
  }

  // Calls `move` to deliver or drop each message in flight. If words[0] is "a->b", only messages from a to b are moved.
  void Move(const Words& words, void (VirtualCluster::*move)(size_t)) {
    size_t position = 0;
    for (size_t left = cluster().network().size(); left > 0; --left) {
      const InFlight& envelope = cluster().network()[position];
      if (words.empty() || words[0] == envelope.from + "->" + envelope.to) {
        (cluster().*move)(position);
      } else {
        ++position;
      }
    }
  }

  void Show() {
    for (const NodeId& name : cluster().names()) {
      const RaftCore& core = cluster()[name].core();
      std::ostringstream line;
      line << name << ": " << ToString(core.role()) << ", term " << core.term().value << ", commit "
           << core.commit().value << ", log " << (core.log().last().index ? Text(core.log()) : "empty")
           << (core.may_vote() ? "" : ", may not vote");
      cluster().trace.push_back(line.str());
    }
  }

  NodeSetup start_;
  std::optional<VirtualCluster> cluster_;
};

const std::map<std::string, TranscriptRunner::Command>& TranscriptRunner::Commands() {
  static const std::map<std::string, Command> commands = {
      {"nodes", [](TranscriptRunner& runner, const Words& words) { runner.Nodes(words); }},
      {"log", [](TranscriptRunner& runner, const Words& words) { runner.GiveLog(words); }},
      {"timeout", [](TranscriptRunner& runner, const Words& words) { runner.cluster().TimeOut(words.at(0)); }},
      {"tick", [](TranscriptRunner& runner, const Words& words) { runner.Tick(words); }},
      {"disk", [](TranscriptRunner& runner, const Words& words) { runner.Disk(words); }},
      {"deliver", [](TranscriptRunner& runner, const Words& words) { runner.Move(words, &VirtualCluster::Deliver); }},
      {"drop", [](TranscriptRunner& runner, const Words& words) { runner.Move(words, &VirtualCluster::Drop); }},
      {"wait", [](TranscriptRunner& runner,
                  const Words& words) { runner.cluster().Wait(std::chrono::milliseconds(std::stoi(words.at(0)))); }},
      {"settle", [](TranscriptRunner& runner, const Words&) { runner.cluster().RunUntilIdle(); }},
      {"propose",
       [](TranscriptRunner& runner, const Words& words) { runner.cluster().Propose(words.at(0), words.at(1)); }},
      {"read", [](TranscriptRunner& runner, const Words& words) { runner.cluster().Read(words.at(0)); }},
      {"isolate", [](TranscriptRunner& runner, const Words& words) { runner.cluster().Isolate(words.at(0)); }},
      {"cut", [](TranscriptRunner& runner, const Words& words) { runner.cluster().Cut(words.at(0), words.at(1)); }},
      {"heal", [](TranscriptRunner& runner, const Words&) { runner.cluster().Heal(); }},
      {"crash", [](TranscriptRunner& runner, const Words& words) { runner.cluster().Crash(words.at(0)); }},
      {"wipe", [](TranscriptRunner& runner,
                  const Words& words) { runner.cluster().LoseDirectory(words.at(0), /*joins=*/false); }},
      {"show", [](TranscriptRunner& runner, const Words&) { runner.Show(); }},
  };
  return commands;
}

}  // namespace

std::string RunTranscript(const std::string& script) {
  TranscriptRunner runner;
  std::istringstream lines(script);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty() && line[0] != '>' && line[0] != '#') continue;  // skip the output of an earlier run
    text += line + "\n";
    if (!line.starts_with("> ")) continue;
    for (const std::string& happened : runner.Do(line.substr(2))) text += happened + "\n";
  }
  return text;
}

}  // namespace raftly
