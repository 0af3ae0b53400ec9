// Compares the hash functions of the WebAssembly module with the libraries that the native programs use.
#include "lab/engine/hashes.h"

#include <gtest/gtest.h>

#include "base/checksum.h"
#include "raftly/sim/random.h"
#include "server/kv/store/fingerprint.h"

namespace raftly {
namespace {

// Returns random strings of 0 to 200 bytes. These lengths include every case of SHA-256's padding.
std::vector<std::string> StringsOfEveryLength() {
  Random random(1);
  std::vector<std::string> strings = {""};
  while (strings.size() <= 200) strings.push_back(strings.back() + static_cast<char>(random.Below(256)));
  return strings;
}

TEST(PortableHashes, Crc32EqualsTheChecksumOfTheLog) {
  for (const std::string& text : StringsOfEveryLength()) {
    EXPECT_EQ(portable::Crc32(7, text), Checksum(text, 7)) << text.size();
    EXPECT_EQ(portable::CombineCrc32(7, Checksum(text), text.size()), CombinedChecksum(7, Checksum(text), text.size()));
  }
}

TEST(PortableHashes, Sha256BeginsWithTheFingerprint) {
  for (const std::string& text : StringsOfEveryLength()) {
    const std::array<uint32_t, 8> hash = portable::Sha256(text);
    const Fingerprint begin = {(uint64_t{hash[0]} << 32) | hash[1], (uint64_t{hash[2]} << 32) | hash[3]};
    EXPECT_EQ(begin, FingerprintOf(text)) << text.size();
  }
}

}  // namespace
}  // namespace raftly
