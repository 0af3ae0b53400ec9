#include "server/kv/store/fingerprint.h"

#include <openssl/evp.h>

#include <memory>

#include "base/big_endian.h"
#include "raftly/advanced/check.h"

namespace raftly {

Fingerprint FingerprintOf(std::string_view text, std::string_view suffix) {
  // OpenSSL takes longer to look up the algorithm than to hash a short text, so it is looked up only once.
  static const EVP_MD* const sha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  const bool hashed = context != nullptr && EVP_DigestInit_ex(context.get(), sha256, nullptr) == 1 &&
                      EVP_DigestUpdate(context.get(), text.data(), text.size()) == 1 &&
                      EVP_DigestUpdate(context.get(), suffix.data(), suffix.size()) == 1 &&
                      EVP_DigestFinal_ex(context.get(), hash.data(), nullptr) == 1;
  RAFTLY_CHECK(hashed, "OpenSSL must provide SHA-256");
  const std::string_view bytes(reinterpret_cast<const char*>(hash.data()), hash.size());
  return {GetBigEndian<uint64_t>(bytes, 0), GetBigEndian<uint64_t>(bytes, 8)};
}

}  // namespace raftly
