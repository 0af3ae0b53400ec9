// Sessions that expire unless their clients renew them. The commands are "renew NAME" and "advance MILLISECONDS".
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "raftly/state_machine.h"

class Sessions : public raftly::MemoryStateMachine {
 public:
  static constexpr std::chrono::milliseconds kTimeToLive{500};

  std::optional<std::string> Tick(raftly::Duration elapsed) const override {
    if (sessions_.empty()) return std::nullopt;
    return "advance " + std::to_string(elapsed / std::chrono::milliseconds(1));
  }

  std::string Apply(std::string_view command) override {
    if (command.starts_with("renew ")) {
      sessions_[std::string(command.substr(6))] = Session();
    } else if (command.starts_with("advance ")) {
      Advance(std::stol(std::string(command.substr(8))));
    } else {
      throw std::invalid_argument("unknown command: upgrade this node");
    }
    return "done";
  }

  std::string Save() const override {
    std::ostringstream state;
    for (const auto& [name, session] : sessions_)
      state << name << " " << session.left_ms << " " << session.fresh << "\n";
    return state.str();
  }

  void Load(std::string_view state) override {
    sessions_.clear();
    std::istringstream lines{std::string(state)};
    for (std::string name; lines >> name;) lines >> sessions_[name].left_ms >> sessions_[name].fresh;
  }

  bool IsAlive(const std::string& name) const { return sessions_.contains(name); }
  bool empty() const { return sessions_.empty(); }

 private:
  struct Session {
    long left_ms = kTimeToLive.count();
    bool fresh = true;  // renewed since the last tick
  };

  void Advance(long ms) {
    for (auto& [name, session] : sessions_) {
      // Some of the time has passed before a fresh renewal, so it must not count against it.
      if (!std::exchange(session.fresh, false)) session.left_ms -= ms;
    }
    std::erase_if(sessions_, [](const auto& one) { return one.second.left_ms <= 0; });
  }

  std::map<std::string, Session> sessions_;
};
