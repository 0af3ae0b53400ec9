#include "lab/engine/hashes.h"

#include <bit>
#include <string>

#include "base/big_endian.h"

namespace raftly::portable {
namespace {

// The polynomial is stored in reflected bit order: the highest bit of a word is the coefficient of x^0.
constexpr uint32_t kPolynomial = 0xedb88320;

constexpr uint32_t TimesX(uint32_t word) { return (word >> 1) ^ ((word & 1) != 0 ? kPolynomial : 0); }

// Multiplies two polynomials modulo the polynomial of CRC-32.
uint32_t Multiply(uint32_t a, uint32_t b) {
  uint32_t product = 0;
  for (uint32_t bit = 1u << 31; bit != 0; bit >>= 1, b = TimesX(b)) {
    if ((a & bit) != 0) product ^= b;
  }
  return product;
}

constexpr size_t kBlockBytes = 64;
constexpr std::array<uint32_t, 8> kInitialHash = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                                  0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
constexpr std::array<uint32_t, 64> kRoundConstants = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

// Adds one block of 64 bytes to a SHA-256 hash. The variables have the names of FIPS 180-4, section 6.2.2.
void AddBlock(std::array<uint32_t, 8>& hash, std::string_view block) {
  std::array<uint32_t, 64> w{};
  for (size_t t = 0; t < 16; ++t) w[t] = GetBigEndian<uint32_t>(block, 4 * t);
  for (size_t t = 16; t < w.size(); ++t) {
    const uint32_t sigma0 = std::rotr(w[t - 15], 7) ^ std::rotr(w[t - 15], 18) ^ (w[t - 15] >> 3);
    const uint32_t sigma1 = std::rotr(w[t - 2], 17) ^ std::rotr(w[t - 2], 19) ^ (w[t - 2] >> 10);
    w[t] = sigma1 + w[t - 7] + sigma0 + w[t - 16];
  }
  std::array<uint32_t, 8> state = hash;
  for (size_t t = 0; t < w.size(); ++t) {
    const auto [a, b, c, d, e, f, g, h] = state;
    const uint32_t t1 =
        h + (std::rotr(e, 6) ^ std::rotr(e, 11) ^ std::rotr(e, 25)) + ((e & f) ^ (~e & g)) + kRoundConstants[t] + w[t];
    const uint32_t t2 = (std::rotr(a, 2) ^ std::rotr(a, 13) ^ std::rotr(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    state = {t1 + t2, a, b, c, d + t1, e, f, g};
  }
  for (size_t i = 0; i < hash.size(); ++i) hash[i] += state[i];
}

}  // namespace

uint32_t Crc32(uint32_t before, std::string_view data) {
  static constexpr auto kTable = [] {
    std::array<uint32_t, 256> table{};
    for (size_t byte = 0; byte < table.size(); ++byte) {
      table[byte] = static_cast<uint32_t>(byte);
      for (int bit = 0; bit < 8; ++bit) table[byte] = TimesX(table[byte]);
    }
    return table;
  }();
  uint32_t crc = ~before;
  for (const char byte : data) crc = (crc >> 8) ^ kTable[static_cast<uint8_t>(crc ^ static_cast<uint8_t>(byte))];
  return ~crc;
}

// CRCs are polynomials. If B has n bytes, then crc(A followed by B) = crc(A) * x^(8n) + crc(B), modulo the CRC
// polynomial. The loop computes the power by repeated squaring.
uint32_t CombineCrc32(uint32_t first, uint32_t second, uint64_t second_bytes) {
  constexpr uint32_t kXToThe8 = 1u << 23;
  for (uint32_t factor = kXToThe8; second_bytes != 0; second_bytes >>= 1, factor = Multiply(factor, factor)) {
    if ((second_bytes & 1) != 0) first = Multiply(factor, first);
  }
  return first ^ second;
}

std::array<uint32_t, 8> Sha256(std::string_view data) {
  std::string padded = std::string(data) + '\x80';
  while ((padded.size() + sizeof(uint64_t)) % kBlockBytes != 0) padded.push_back(0);
  PutBigEndian<uint64_t>(padded, uint64_t{data.size()} * 8);
  std::array<uint32_t, 8> hash = kInitialHash;
  for (size_t at = 0; at < padded.size(); at += kBlockBytes) AddBlock(hash, std::string_view(padded).substr(at));
  return hash;
}

}  // namespace raftly::portable
