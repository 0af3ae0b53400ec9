// A sorted map for one part of the key-value store's state (kv_state.h). It maintains a hash and the total size of its
// items. The map may be modified while a snapshot of it is being written. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/node_hash_map.h"
#include "raftly/advanced/raw_state_machine.h"
#include "server/kv/store/kv_state.h"

namespace raftly {

struct StateTotals {
  uint64_t digest = 0;  // sum of the hashes of all items
  uint64_t bytes = 0;   // estimate of the memory that the items occupy; the same on every node

  StateTotals operator+(StateTotals other) const { return {digest + other.digest, bytes + other.bytes}; }
};

// Stores the items of a StateMap in a B-tree. This needs less memory than HashStorage.
template <class Id, class Value>
struct TreeStorage {
  void Insert(Id id, Value value) { by_id.emplace_hint(by_id.end(), id, std::move(value)); }
  void Erase(const Id& id) { by_id.erase(id); }
  const auto& sorted() const { return by_id; }

  absl::btree_map<Id, Value> by_id;
};

// A storage for a StateMap whose ids are strings. It finds an id in constant time.
template <class Value>
struct HashStorage {
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  void Insert(std::string id, Value value) {
    const auto inserted = by_id.emplace(std::move(id), std::move(value)).first;
    in_order.emplace(inserted->first, std::cref(inserted->second));
  }
  void Erase(const std::string& id) {
    in_order.erase(id);
    by_id.erase(id);
  }
  const auto& sorted() const { return in_order; }

  absl::node_hash_map<std::string, Value, Hash, std::equal_to<>> by_id;
  // These views and references survive a rehash of `by_id`, because node_hash_map never moves elements.
  absl::btree_map<std::string_view, std::reference_wrapper<const Value>> in_order;
};

// `Value` must have these static members:
// - kType, its ItemType,
// - kOverheadBytes, the memory that an item needs in addition to its encoded size,
// - Fields(value, visit), which calls `visit` with all fields of `value`.
template <class Id, class Value, class Storage = TreeStorage<Id, Value>>
class StateMap {
 public:
  // Returns null if there is no such item. The pointer is valid until the next change.
  const Value* Find(const auto& id) const {
    const auto found = storage_.by_id.find(id);
    return found == storage_.by_id.end() ? nullptr : &found->second;
  }
  const auto& sorted() const { return storage_.sorted(); }
  size_t size() const { return storage_.by_id.size(); }
  StateTotals totals() const { return totals_; }

  // Stores an item, or deletes it if `value` is nullopt.
  void Set(Id id, std::optional<Value> value) {
    Prepare(id, value);
    Exchange(std::move(id), value);
  }
  // To keep readers blocked only briefly, call Prepare() and then Exchange() instead of Set(). Prepare() does the slow
  // work, such as hashing, while other threads may still read. Exchange() then stores the new value, and returns the
  // old one in `value`.
  void Prepare(const Id& id, const std::optional<Value>& value) {
    const Value* const old = Find(id);
    for (Exporter* exporter : exporters_) exporter->SaveOldValue(id, old);
    // Update the digest, which is the sum of all items' hashes. Hash the old value again instead of using a saved hash.
    // If the old value is corrupt, the digest then stays wrong and the corruption stays detectable. This matters
    // because the new value may have been calculated from the corrupt one.
    const StateTotals removed = old != nullptr ? TotalsOf(id, *old) : StateTotals();
    const StateTotals added = value ? TotalsOf(id, *value) : StateTotals();
    totals_.digest += added.digest - removed.digest;
    totals_.bytes += added.bytes - removed.bytes;
  }
  void Exchange(Id id, std::optional<Value>& value) {
    const auto found = storage_.by_id.find(id);
    if (found == storage_.by_id.end()) {
      if (value) storage_.Insert(std::move(id), std::move(*value));
      value.reset();
    } else if (value) {
      std::swap(found->second, *value);
    } else {
      value = std::move(found->second);
      storage_.Erase(id);
    }
  }

  // Returns an exporter for the items as they are now. The map must outlive it.
  std::unique_ptr<StateExporter> Save() { return std::make_unique<Exporter>(*this); }
  // Adds an item from a snapshot. Returns false if the item is malformed or does not sort after all others.
  bool Load(ItemDecoder& item) {
    Id id{};
    Value value{};
    if (!item.Decode(id, value) || (size() > 0 && sorted().rbegin()->first >= id)) return false;
    totals_ = totals_ + TotalsOf(id, value);
    storage_.Insert(std::move(id), std::move(value));
    return true;
  }

 private:
  // Serializes the map as it was when the exporter was created, sorted by id. Writes may continue during the export,
  // because the map passes an item's old value to the exporter before changing the item.
  class Exporter : public StateExporter {
   public:
    explicit Exporter(StateMap& map) : map_(map) {
      if (map_.size() > 0) last_ = Id(map_.sorted().rbegin()->first);
      map_.exporters_.push_back(this);
    }
    ~Exporter() override { std::erase(map_.exporters_, this); }

    bool Read(size_t bytes, std::string& out) override {
      const size_t enough = out.size() + bytes;
      auto live = cursor_ ? map_.sorted().upper_bound(*cursor_) : map_.sorted().begin();
      while (true) {
        const bool has_live = live != map_.sorted().end() && last_ && live->first <= *last_;
        if (!has_live && old_values_.empty()) return false;
        if (out.size() >= enough) return true;
        const auto old = old_values_.begin();
        if (old_values_.empty() || (has_live && live->first < old->first)) {
          const Value& value = live->second;
          map_.encoder_.Encode(live->first, value).AppendTo(out);
          cursor_ = live->first;
          ++live;
          continue;
        }
        if (has_live && live->first == old->first) ++live;
        if (old->second) map_.encoder_.Encode(old->first, *old->second).AppendTo(out);
        cursor_ = old->first;
        old_values_.erase(old);
      }
    }

    void SaveOldValue(const Id& id, const Value* old) {
      if (!last_ || id > *last_ || (cursor_ && id <= *cursor_)) return;
      old_values_.try_emplace(id, old != nullptr ? std::optional(*old) : std::nullopt);
    }

   private:
    StateMap& map_;
    std::optional<Id> cursor_;  // the last id that was serialized
    std::optional<Id> last_;    // the highest id when the export began
    // An export must show the map as it was when the export began. So if an item changes before it is exported, its
    // original value is kept here. nullopt means that the item did not exist.
    absl::btree_map<Id, std::optional<Value>> old_values_;
  };

  StateTotals TotalsOf(const Id& id, const Value& value) {
    const ItemEncoder& item = encoder_.Encode(id, value);
    return {item.hash(), item.size() + Value::kOverheadBytes};
  }

  Storage storage_;
  StateTotals totals_;
  ItemEncoder encoder_;
  std::vector<Exporter*> exporters_;
};

}  // namespace raftly
