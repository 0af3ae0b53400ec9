#include "raft/storage/identity.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

constexpr int kFormat = 1;
constexpr size_t kUniqueIdDigits = 32;

absl::Status CorruptionError(const std::string& path, const std::string& why) {
  return absl::DataLossError(absl::StrCat(path, ": ", why));
}

// `fields` is a JSON object without its closing brace. The checksum covers exactly these bytes.
std::string WithChecksumField(std::string_view fields) {
  return absl::StrCat(std::string(fields), ",\"crc32\":\"", absl::Hex(Checksum(fields), absl::kZeroPad8), "\"}\n");
}

// Parses 16 of the 32 hexadecimal digits of `id`: the first 16 if `half` is 0, the last 16 if it is 1.
// Requires: IsUniqueId(id).
uint64_t HalfOfId(std::string_view id, size_t half) {
  const std::string_view digits = id.substr(half * kUniqueIdDigits / 2, kUniqueIdDigits / 2);
  uint64_t value = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
  return value;
}

}  // namespace

std::string UniqueId(uint64_t high, uint64_t low) {
  return absl::StrCat(absl::Hex(high, absl::kZeroPad16), absl::Hex(low, absl::kZeroPad16));
}

bool IsUniqueId(std::string_view text) {
  return text.size() == kUniqueIdDigits &&
         std::all_of(text.begin(), text.end(), [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); });
}

std::string NextIncarnation(std::string_view incarnation, uint64_t random) {
  return UniqueId(HalfOfId(incarnation, 0) + 1 + static_cast<uint32_t>(random), HalfOfId(incarnation, 1));
}

bool IsSameDirectory(std::string_view incarnation, std::string_view other) {
  if (incarnation == other) return !incarnation.empty();
  return IsUniqueId(incarnation) && IsUniqueId(other) && HalfOfId(incarnation, 1) == HalfOfId(other, 1);
}

bool IsLaterIncarnation(std::string_view incarnation, std::string_view than) {
  if (incarnation == than || !IsSameDirectory(incarnation, than)) return false;
  // The first half of an id is a counter, which is further ahead in the newer id. The counter may wrap around, so test
  // the sign of the difference instead of comparing directly (RFC 1982).
  return static_cast<int64_t>(HalfOfId(incarnation, 0) - HalfOfId(than, 0)) > 0;
}

std::string IdentityPath(const std::string& directory) { return directory + "/identity"; }

std::string EncodeIdentity(const Identity& identity) {
  Json json = {
      {"cluster_id", identity.cluster_id}, {"node_id", identity.node_id}, {"incarnation", identity.incarnation}};
  if (!identity.application.empty()) json["application"] = identity.application;
  for (const auto& [node, incarnation] : identity.vetoes) json["vetoes"][node] = incarnation;
  json["format"] = kFormat;
  std::string fields = Dump(json);
  fields.pop_back();
  return WithChecksumField(fields);
}

absl::StatusOr<Identity> DecodeIdentity(std::string_view text, const std::string& path) {
  if (text != WithChecksumField(text.substr(0, text.rfind(',')))) return CorruptionError(path, "has a wrong checksum");
  JsonDocument document(text);
  const JsonObject object = document.object();
  const auto format = object.Get<int64_t>("format");
  if (document.ok() && format != kFormat) {
    return absl::FailedPreconditionError(absl::StrCat(path, ": has format ", format,
                                                      ", but this version supports only format ", kFormat,
                                                      "; start the version that wrote it"));
  }
  Identity identity{.cluster_id = object.Get<std::string>("cluster_id"),
                    .node_id = object.Get<std::string>("node_id"),
                    .incarnation = object.Get<std::string>("incarnation"),
                    .application = object.Get<std::string>("application", "")};
  if (const auto vetoes = object.Find<JsonObject>("vetoes")) {
    for (const auto& [node, unused] : vetoes->fields()) identity.vetoes[NodeId(node)] = vetoes->Get<std::string>(node);
  }
  constexpr char kDigits[] = "must be 32 lowercase hexadecimal digits";
  if (!identity.cluster_id.empty() && !IsUniqueId(identity.cluster_id)) object.Fail("cluster_id", kDigits);
  if (identity.node_id.empty()) object.Fail("node_id", "must not be empty");
  if (!IsUniqueId(identity.incarnation)) object.Fail("incarnation", kDigits);
  if (!document.ok()) return CorruptionError(path, std::string(document.status().message()));
  return identity;
}

absl::StatusOr<std::optional<Identity>> ReadIdentity(FileSystem& files, const std::string& directory) {
  const std::string path = IdentityPath(directory);
  const absl::StatusOr<std::string> text = files.Read(path);
  if (absl::IsNotFound(text.status())) return std::nullopt;
  if (!text.ok()) return text.status();
  absl::StatusOr<Identity> identity = DecodeIdentity(*text, path);
  if (!identity.ok()) return identity.status();
  return *std::move(identity);
}

absl::Status WriteIdentity(FileSystem& files, const std::string& directory, const Identity& identity) {
  return files.ReplaceAtomically(IdentityPath(directory), EncodeIdentity(identity));
}

std::string EncodeConfiguration(const std::string& cluster_id, uint32_t features, const std::string& members) {
  Json json = Json::object();
  if (!cluster_id.empty()) json["cluster_id"] = cluster_id;
  if (features != 0) json["features"] = features;
  return JoinObjects(members, Dump(json));
}

std::optional<std::string> DecodeClusterId(const Entry& entry) {
  if (entry.type != EntryType::kConfig) return std::nullopt;
  JsonDocument document(entry.data.view());
  auto id = document.object().Find<std::string>("cluster_id");
  return id && IsUniqueId(*id) ? id : std::nullopt;
}

uint32_t DecodeFeatures(const Entry& entry) {
  if (entry.type != EntryType::kConfig) return 0;
  JsonDocument document(entry.data.view());
  const uint64_t features = document.object().Get<uint64_t>("features", 0);
  return static_cast<uint32_t>(std::min<uint64_t>(features, UINT32_MAX));
}

}  // namespace raftly
