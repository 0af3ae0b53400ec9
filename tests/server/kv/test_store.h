// A KvStore with shorthands that apply commands at consecutive log indexes.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "server/kv/store/kv_state.h"
#include "server/kv/store/kv_store.h"
#include "tests/support/commands.h"

namespace raftly {

class TestStore : public KvStore {
 public:
  WriteOutcome Run(const std::string& command) {
    const Index at = digest().applied + 1;
    return *DecodeOutcome(Apply({at, Term{1}, EntryType::kNormal, Bytes(command)}), at);
  }
  // Advances the store's clock by `ms`, by applying as few clock commands as possible.
  void Pass(uint64_t ms, IdempotencyLimits limits = {}) {
    for (; ms > 0; ms -= std::min(ms, kMaxTickMs)) Run(EncodeClock(stats().clock_ms, ms, limits));
  }
  LeaseId Grant(uint64_t ttl_ms, LeaseOwner owner = {}) {
    return {Run(WithOwner(EncodeGrant(ttl_ms), owner)).version.value};
  }
  WriteOutcome::Kind Attach(const std::string& key, LeaseId lease, LeaseOwner owner = {}) {
    return Run(WithOwner(WithLease(EncodePut(key, "1"), lease), owner)).kind;
  }
  std::string Serialize() {
    std::string state;
    for (const auto exporter = Save(); exporter->Read(1000, state);) continue;
    return state;
  }
  // Replaces the state with a snapshot of itself.
  void Reload() {
    const auto importer = Load(kKvFormatVersion, digest().applied);
    ASSERT_TRUE(importer->Write(Serialize()).ok());
    ASSERT_TRUE(importer->Finish().ok());
  }
};

}  // namespace raftly
