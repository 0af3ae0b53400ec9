// The format in which snapshots contain the state of a KvStore (docs/formats.md), and the digest of that state.
//
//   state = item*                          sorted by type, and then by id
//   item  = size:4  type:1  id  field*     `size` counts the bytes that follow it
//
// The digest is the sum of the hashes of all items. So the store can update it with each change, and anybody can
// calculate it again from the serialized state.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/big_endian.h"
#include "raftly/types.h"

namespace raftly {

inline constexpr std::string_view kKvFormatName = "kv";
// Any change to the layout of an item needs a new version.
inline constexpr uint32_t kKvFormatVersion = 1;
// A key with a later deadline is invalid. The replicated clock starts at 0, and needs 8,900 years to get here.
inline constexpr uint64_t kMaxDeadlineMs = (uint64_t{1} << 48) - 1;

enum class ItemType : uint8_t { kClock = 1, kLease, kKey, kRecord, kRecordValue, kTimestamp, kDropped };

// Serializes one item of the store's state at a time, such as a key or a lease. Integers are big-endian, and strings
// are prefixed with their size. A field of type Bytes has no size prefix, so it must be the item's last field.
class ItemEncoder {
 public:
  // The encoder may keep a pointer into `value`, so `value` must stay valid while size(), hash() or AppendTo() is used.
  template <class Id, class Value>
  const ItemEncoder& Encode(const Id& id, const Value& value) {
    head_.assign(1, static_cast<char>(Value::kType));
    tail_ = {};
    Put(id);
    Value::Fields(value, [this](const auto&... fields) { (this->Put(fields), ...); });
    return *this;
  }
  size_t size() const { return head_.size() + tail_.size(); }
  uint64_t hash() const;
  void AppendTo(std::string& out) const;

 private:
  void Put(std::unsigned_integral auto number) { PutBigEndian(head_, number); }
  template <class Tag>
  void Put(Counter<Tag> counter) {
    Put(counter.value);
  }
  void Put(std::string_view text) { PutString(head_, text); }
  void Put(const Bytes& bytes) { tail_ = bytes.view(); }

  std::string head_;
  std::string_view tail_;  // the item's last field, if its type is Bytes; not copied, because it can be large
};

// Decodes one item, as ItemSplitter returns it.
class ItemDecoder {
 public:
  explicit ItemDecoder(std::string_view item) : rest_(item) { Take(type_); }

  ItemType type() const { return static_cast<ItemType>(type_); }
  // Reads the encoded item into `id` and `value`. Returns false if bytes are missing or left over.
  template <class Id, class Value>
  bool Decode(Id& id, Value& value) {
    return Take(id) && Value::Fields(value, [this](auto&... fields) { return (this->Take(fields) && ...); }) &&
           rest_.empty();
  }

 private:
  template <std::unsigned_integral Number>
  bool Take(Number& number) {
    if (rest_.size() < sizeof number) return false;
    number = GetBigEndian<Number>(rest_, 0);
    rest_.remove_prefix(sizeof number);
    return true;
  }
  template <class Tag>
  bool Take(Counter<Tag>& counter) {
    return Take(counter.value);
  }
  bool Take(std::string& text);
  bool Take(Bytes& bytes);

  std::string_view rest_;
  uint8_t type_ = 0;
};

// Finds the items in a serialized state that arrives in chunks of any size.
class ItemSplitter {
 public:
  // Returns the next item, without its length prefix, and advances `chunk` past it. If `chunk` ends too early, buffers
  // the partial item and returns nullopt. The result is valid until the next call.
  std::optional<std::string_view> Next(std::string_view& chunk);
  bool in_item() const { return !partial_.empty(); }

 private:
  std::string partial_;  // the beginning of an item that continues in the next chunk
  // If an item spanned several chunks, Next() returns a view of this buffer.
  std::string assembled_;
};

// Hashes the bytes that KvStore::Save() exports, to detect memory corruption. The result should equal the hash that
// KvStore::digest() had when Save() was called. This class does not access the store, so it can run on any thread.
class KvStateHasher {
 public:
  // Adds the next chunk of the state, of any size.
  void Feed(std::string_view chunk);
  uint64_t digest() const { return digest_; }

 private:
  ItemSplitter items_;
  uint64_t digest_ = 0;
};

}  // namespace raftly
