#include "server/kv/store/fingerprint.h"

#include <openssl/evp.h>

#include "base/big_endian.h"
#include "raftly/advanced/check.h"

namespace raftly {

Fingerprint FingerprintOf(std::string_view text) {
  // OpenSSL takes longer to look up the algorithm than to hash a short text, so it is looked up only once.
  static const EVP_MD* const sha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
  const bool hashed = EVP_Digest(text.data(), text.size(), hash.data(), nullptr, sha256, nullptr) == 1;
  RAFTLY_CHECK(hashed, "OpenSSL must provide SHA-256");
  const std::string_view bytes(reinterpret_cast<const char*>(hash.data()), hash.size());
  return {GetBigEndian<uint64_t>(bytes, 0), GetBigEndian<uint64_t>(bytes, 8)};
}

}  // namespace raftly
