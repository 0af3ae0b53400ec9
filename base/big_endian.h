// Appends integers to a string, most significant byte first, and reads them back. All binary files of this library use
// this byte order.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace raftly {

namespace big_endian_internal {

// Uses a parameter pack instead of a loop over the bytes, so that compilers emit one store for the whole integer.
template <class Int, size_t... I>
void PutBytes(std::string& out, Int value, std::index_sequence<I...>) {
  const std::array<char, sizeof(Int)> bytes{static_cast<char>(value >> (8 * (sizeof(Int) - 1 - I)))...};
  out.append(bytes.data(), bytes.size());
}

template <class Int, size_t... I>
Int GetBytes(const char* bytes, std::index_sequence<I...>) {
  return static_cast<Int>(((Int{static_cast<unsigned char>(bytes[I])} << (8 * (sizeof(Int) - 1 - I))) | ...));
}

}  // namespace big_endian_internal

template <class Int>
void PutBigEndian(std::string& out, Int value) {
  big_endian_internal::PutBytes(out, value, std::make_index_sequence<sizeof(Int)>());
}

// Appends the size of the text as four bytes, and then the text.
inline void PutString(std::string& out, std::string_view text) {
  PutBigEndian(out, static_cast<uint32_t>(text.size()));
  out.append(text);
}

// Returns the integer at `offset`. Requires: offset + sizeof(Int) <= bytes.size().
template <class Int>
Int GetBigEndian(std::string_view bytes, size_t offset) {
  return big_endian_internal::GetBytes<Int>(bytes.data() + offset, std::make_index_sequence<sizeof(Int)>());
}

}  // namespace raftly
