#include "bench/load/histogram.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace raftly::load {
namespace {

constexpr uint64_t kMaxNanoseconds = 3'600'000'000'000;

}  // namespace

// Returns the bucket that counts `value`. Each value below 2^kBits has its own bucket. Larger values share a bucket if
// they have the same number of bits and the same first kBits + 1 bits.
size_t Histogram::BucketIndex(uint64_t value) {
  if (value < (uint64_t{1} << kBits)) return value;
  const int exponent = std::bit_width(value) - 1 - kBits;
  return (static_cast<size_t>(exponent) << kBits) + static_cast<size_t>(value >> exponent);
}

uint64_t Histogram::BucketUpperBound(size_t bucket) {
  if (bucket < (size_t{2} << kBits)) return bucket;
  const size_t exponent = (bucket >> kBits) - 1;
  const uint64_t mantissa = bucket - (exponent << kBits);
  return ((mantissa + 1) << exponent) - 1;
}

Histogram::Histogram() : counts_(BucketIndex(kMaxNanoseconds) + 1) {}

void Histogram::Add(Duration value) {
  const uint64_t ns = std::clamp<int64_t>(value.count(), 0, kMaxNanoseconds);
  ++counts_[BucketIndex(ns)];
  ++count_;
  max_ = std::max(max_, ns);
  sum_ += static_cast<double>(ns);
}

void Histogram::Add(const Histogram& other) {
  for (size_t bucket = 0; bucket < counts_.size(); ++bucket) counts_[bucket] += other.counts_[bucket];
  count_ += other.count_;
  max_ = std::max(max_, other.max_);
  sum_ += other.sum_;
}

Histogram::Duration Histogram::mean() const {
  return Duration(count_ == 0 ? 0 : static_cast<int64_t>(sum_ / static_cast<double>(count_)));
}

Histogram::Duration Histogram::Quantile(double q) const {
  const auto rank = std::max<uint64_t>(1, static_cast<uint64_t>(std::ceil(q * static_cast<double>(count_))));
  uint64_t seen = 0;
  for (size_t bucket = 0; bucket < counts_.size(); ++bucket) {
    seen += counts_[bucket];
    if (seen >= rank) return Duration(static_cast<int64_t>(std::min(BucketUpperBound(bucket), max_)));
  }
  return Duration(0);
}

}  // namespace raftly::load
