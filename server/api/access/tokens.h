// Parses the file given with -tokens, which assigns roles to access tokens. The file stores each token's SHA-256 digest
// instead of the secret itself.
//
//   [{"name": "ci", "sha256": "9f86…", "role": "read"},
//    {"name": "app", "sha256": "…", "role": ["read", "write"], "prefixes": ["app/"]}]
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "server/api/access/roles.h"

namespace raftly {

using Digest = std::array<unsigned char, 32>;  // SHA-256

Digest Sha256(std::string_view text);
std::string ToHex(const Digest& digest);

// Maps access tokens to their owners' names and roles. Immutable.
class TokenTable {
 public:
  struct Entry {
    Digest digest;
    std::shared_ptr<const Caller> caller;
  };

  // Parses the contents of a token file. Returns InvalidArgument if they are invalid. The message names the entry and
  // the field, but quotes no values, which might be secret.
  static absl::StatusOr<std::shared_ptr<const TokenTable>> Parse(const std::string& text);

  // Returns the owner of a token, or nullptr if it is unknown. Runs in constant time to prevent timing attacks.
  std::shared_ptr<const Caller> Find(const Digest& token) const;
  size_t size() const { return entries_.size(); }

 private:
  std::vector<Entry> entries_;
};

// Whether `name` is a valid token name. Names appear in headers and log lines, so they must be short and printable.
bool IsTokenName(std::string_view name);

// A newly generated token, and the JSON line to add to the -tokens file for it.
struct NewToken {
  std::string token;
  std::string line;
};
// Creates a token whose secret part is `random`, a string of random hexadecimal digits.
NewToken MakeToken(const std::string& name, const AccessRoles& roles, const std::string& random);

}  // namespace raftly
