#include "server/api/access/tokens.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

constexpr size_t kMaxTokens = 1000;
// Every token begins with this text, so that a token that leaked into a log or a repository is easy to find.
constexpr char kTokenPrefix[] = "raftly_";

bool FromHex(std::string_view text, Digest& out) {
  if (text.size() != 2 * out.size()) return false;
  for (size_t i = 0; i < out.size(); ++i) {
    const char* digits = text.data() + 2 * i;
    if (std::from_chars(digits, digits + 2, out[i], 16).ptr != digits + 2) return false;
  }
  return true;
}

AccessRoles ReadRoles(const JsonObject& object) {
  std::vector<std::string> names;
  if (object.HasList("role")) {
    names = object.Get<std::vector<std::string>>("role");
  } else {
    names.push_back(object.Get<std::string>("role"));
  }
  AccessRoles roles;
  for (const std::string& name : names) {
    const auto role = ParseRole(name);
    if (role.ok()) roles.insert(*role);
  }
  if (roles.empty() || roles.size() != names.size()) {
    object.Fail("role", "must be \"read\", \"write\", \"operate\" or \"chaos\", or a list of these");
  }
  return roles;
}

TokenTable::Entry ReadEntry(const JsonObject& object) {
  Caller caller{.name = object.Get<std::string>("name"),
                .roles = ReadRoles(object),
                .prefixes = object.Get<std::vector<std::string>>("prefixes", {})};
  if (!IsTokenName(caller.name)) object.Fail("name", "must be 1 to 64 letters, digits or any of . _ @ -");
  const auto& prefixes = caller.prefixes;
  if (object.Has("prefixes") && (prefixes.empty() || std::count(prefixes.begin(), prefixes.end(), "") > 0)) {
    object.Fail("prefixes", "must be a list of non-empty strings; omit it to allow all keys");
  }
  TokenTable::Entry entry;
  if (!FromHex(object.Get<std::string>("sha256"), entry.digest)) {
    object.Fail("sha256", "must be 64 hexadecimal digits");
  }
  entry.caller = std::make_shared<const Caller>(std::move(caller));
  return entry;
}

}  // namespace

Digest Sha256(std::string_view text) {
  Digest digest;
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return digest;
}

std::string ToHex(const Digest& digest) {
  std::string hex;
  for (const unsigned char byte : digest) absl::StrAppend(&hex, absl::Hex(byte, absl::kZeroPad2));
  return hex;
}

bool IsTokenName(std::string_view name) {
  return !name.empty() && name.size() <= 64 && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
           c == '@' || c == '-';
  });
}

absl::StatusOr<std::shared_ptr<const TokenTable>> TokenTable::Parse(const std::string& text) {
  StrictJsonDocument document(text);
  const std::vector<JsonObject> objects = document.objects();
  if (objects.size() > kMaxTokens) return absl::InvalidArgumentError(absl::StrCat("more than ", kMaxTokens, " tokens"));
  auto table = std::make_shared<TokenTable>();
  std::set<std::string> names;
  std::set<Digest> digests;
  for (const JsonObject& object : objects) {
    TokenTable::Entry entry = ReadEntry(object);
    if (!names.insert(entry.caller->name).second) object.Fail("name", "is already used by another token");
    if (!digests.insert(entry.digest).second) object.Fail("sha256", "is already used by another token");
    table->entries_.push_back(std::move(entry));
  }
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return std::shared_ptr<const TokenTable>(std::move(table));
}

std::shared_ptr<const Caller> TokenTable::Find(const Digest& token) const {
  const Entry* found = nullptr;
  for (const Entry& entry : entries_) {
    if (CRYPTO_memcmp(entry.digest.data(), token.data(), token.size()) == 0) found = &entry;
  }
  return found == nullptr ? nullptr : found->caller;
}

NewToken MakeToken(const std::string& name, const AccessRoles& roles, const std::string& random) {
  std::string token = absl::StrCat(kTokenPrefix, random);
  const auto role_json = [](AccessRole role) { return Json(ToString(role)); };
  Json line = {{"name", name},
               {"sha256", ToHex(Sha256(token))},
               {"role", roles.size() == 1 ? role_json(*roles.begin()) : JsonArray(roles, role_json)}};
  return {std::move(token), Dump(line)};
}

}  // namespace raftly
