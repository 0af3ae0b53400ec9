// Keeps a state that changes again and again, such as the contact with a peer on a lossy link, from flooding the log.
#pragma once

#include <chrono>

#include "raftly/time.h"

namespace raftly {

class FlapDamper {
 public:
  // Records a change of the state. Returns true if the state begins to count as flapping.
  bool OnChange(Time now) {
    if (!flapping() && now >= changed_at_ + kQuick) changes_ = 0;
    changed_at_ = now;
    return !flapping() && ++changes_ == kMaxQuickChanges;
  }

  // Returns true once when a flapping state has stopped changing. The caller then logs that state.
  bool Settle(Time now) {
    if (!flapping() || now < changed_at_ + kCalm) return false;
    changes_ = 0;
    return true;
  }

  bool flapping() const { return changes_ == kMaxQuickChanges; }

 private:
  static constexpr int kMaxQuickChanges = 8;
  static constexpr Duration kQuick = std::chrono::seconds(3);
  static constexpr Duration kCalm = std::chrono::seconds(10);

  int changes_ = 0;  // how many changes in a row have come within kQuick of each other
  Time changed_at_ = Time::min();
};

}  // namespace raftly
