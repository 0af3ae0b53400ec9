// A vector whose first element may have any position. The log of a restored cluster begins at an index with 16 digits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "raftly/advanced/check.h"

namespace raftly {

template <class T>
class OffsetVector {
 public:
  // Sets the position of the first element. Requires: the vector is empty.
  void SetOffset(uint64_t offset) { offset_ = offset; }

  // Returns the position after the last element, or 0 if there is no element.
  uint64_t size() const { return empty() ? 0 : offset_ + items_.size(); }
  void resize(uint64_t size) { items_.resize(size > offset_ ? static_cast<size_t>(size - offset_) : 0); }
  bool empty() const { return items_.empty(); }
  void push_back(T item) { items_.push_back(std::move(item)); }

  T& operator[](uint64_t position) { return items_[SlotOf(position)]; }
  const T& operator[](uint64_t position) const { return items_[SlotOf(position)]; }
  const T& back() const { return items_.back(); }
  auto begin() const { return items_.begin(); }
  auto end() const { return items_.end(); }

 private:
  size_t SlotOf(uint64_t position) const {
    RAFTLY_CHECK(position >= offset_, "a position must not be before the first element");
    return static_cast<size_t>(position - offset_);
  }

  uint64_t offset_ = 0;
  std::vector<T> items_;
};

}  // namespace raftly
