#include "server/kv/store/command.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "base/utf8.h"

namespace raftly {
namespace {

std::string WithField(std::string command, const char* name, const absl::AlphaNum& json) {
  command.pop_back();
  absl::StrAppend(&command, ",\"", name, "\":", json, "}");
  return command;
}

void End(std::string& out, const Condition& condition) {
  if (const auto& allowed = condition.one_of; allowed && allowed->size() == 1) {
    // Encode a single version as a plain number, because JSON without lists is parsed much faster.
    absl::StrAppend(&out, ",\"if_version\":", allowed->front());
  } else if (allowed) {
    absl::StrAppend(&out, ",\"if_versions\":[", absl::StrJoin(*allowed, ","), "]");
  }
  if (!condition.none_of.empty())
    absl::StrAppend(&out, ",\"unless_versions\":[", absl::StrJoin(condition.none_of, ","), "]");
  out.push_back('}');
}

Condition DecodeCondition(const JsonObject& command) {
  Condition condition = command.Find<uint64_t>("if_version");
  if (!condition) condition.one_of = command.Find<std::vector<uint64_t>>("if_versions");
  condition.none_of = command.Get<std::vector<uint64_t>>("unless_versions", {});
  return condition;
}

absl::StatusOr<std::string> EncodeWithValue(std::string_view head, std::string_view key, std::string_view value,
                                            const Condition& condition) {
  std::string out;
  out.reserve(key.size() + UsualJsonStringSize(value) + 160);  // also for a lease and an idempotency key
  out.append(head);
  AppendJsonString(out, key);
  out.append(R"(,"value":)");
  AppendJsonString(out, value);
  End(out, condition);
  if (out.size() > kMaxCommandBytes) {
    return absl::OutOfRangeError(absl::StrCat("the encoded command is too large: ", out.size(), " bytes, the limit is ",
                                              kMaxCommandBytes, " bytes"));
  }
  return out;
}

}  // namespace

absl::Status CheckKey(std::string_view key) {
  if (key.empty()) return absl::InvalidArgumentError("the key is empty");
  if (key.size() > kMaxKeyBytes) {
    return absl::OutOfRangeError(
        absl::StrCat("the key is too long: ", key.size(), " bytes, the limit is ", kMaxKeyBytes, " bytes"));
  }
  if (!IsUtf8(key)) return absl::InvalidArgumentError("the key is not UTF-8");
  return absl::OkStatus();
}

absl::Status CheckValue(std::string_view value) {
  if (value.size() > kMaxValueBytes) {
    return absl::OutOfRangeError(
        absl::StrCat("the value is too long: ", value.size(), " bytes, the limit is ", kMaxValueBytes, " bytes"));
  }
  if (!IsUtf8(value)) return absl::InvalidArgumentError("the value is not UTF-8");
  return absl::OkStatus();
}

absl::StatusOr<std::string> EncodePut(std::string_view key, std::string_view value, const Condition& condition) {
  return EncodeWithValue(R"({"op":"put","key":)", key, value, condition);
}

absl::StatusOr<std::string> EncodeAppend(std::string_view key, std::string_view value, const Condition& condition) {
  return EncodeWithValue(R"({"op":"append","key":)", key, value, condition);
}

std::string EncodeAdd(std::string_view key, int64_t delta, const Condition& condition) {
  std::string out = R"({"op":"add","key":)";
  AppendJsonString(out, key);
  absl::StrAppend(&out, ",\"by\":", delta);
  End(out, condition);
  return out;
}

std::string EncodeDelete(std::string_view key, const Condition& condition) {
  std::string out = R"({"op":"delete","key":)";
  AppendJsonString(out, key);
  End(out, condition);
  return out;
}

std::string EncodeClock(const ClockTick& tick) {
  return absl::StrCat(R"({"op":"clock","from":)", tick.from_ms, ",\"by\":", tick.by_ms, ",\"keys\":", tick.limits.keys,
                      ",\"ttl\":", tick.limits.ttl_ms, "}");
}

std::string EncodeGrant(uint64_t ttl_ms) { return WithField(R"({"op":"grant"})", "ttl", ttl_ms); }

std::string EncodeKeepAlive(LeaseId lease) { return WithField(R"({"op":"keep-alive"})", "lease", lease.value); }

std::string EncodeRevoke(LeaseId lease) { return WithField(R"({"op":"revoke"})", "lease", lease.value); }

std::string WithLease(std::string command, LeaseId lease) {
  if (!lease) return command;
  return WithField(std::move(command), "lease", lease.value);
}

std::string WithOwner(std::string command, LeaseOwner owner) {
  if (!owner) return command;
  return WithField(std::move(command), "owner", owner.value);
}

std::string WithIdempotencyKey(std::string command, std::string_view key, std::optional<Index> index) {
  command = WithField(std::move(command), "idempotency_key", JsonString(key));
  if (!index) return command;
  return WithField(std::move(command), "idempotency_index", index->value);
}

std::string_view BeforeIdempotencyIndex(std::string_view command) {
  // This text cannot be part of a key or a value, because JSON strings escape their quotes.
  return command.substr(0, command.rfind(R"(,"idempotency_index":)"));
}

// All nodes must agree on which commands are valid, even if they run different versions of Raftly. So if you change
// which commands this function accepts, add a feature bit, so that RaftNode::Propose can check that all nodes
// support the change. The same applies if you change the JSON limits in base/json.h.
Command DecodeCommand(std::string_view data) {
  if (data.empty()) return {};  // a new leader appends an empty entry, which changes nothing
  JsonDocument document(data);
  const JsonObject object = document.object();
  const auto text = [&object](std::string_view name) { return object.Get<std::string_view>(name, ""); };
  const std::string_view op = text("op"), key = text("key"), value = text("value"),
                         idempotency_key = text("idempotency_key");
  Command command{
      .key = std::string(key), .if_version = DecodeCondition(object), .idempotency_key = std::string(idempotency_key)};
  if (op == "put" || op == "append") {
    command.op = op == "put" ? Command::Op::kPut : Command::Op::kAppend;
    command.value = std::string(value);
    if (op == "put") command.lease = {object.Get<uint64_t>("lease", 0)};
  } else if (op == "delete") {
    command.op = Command::Op::kDelete;
  } else if (op == "add") {
    command.op = Command::Op::kAdd;
    command.delta = object.Get<int64_t>("by");
  } else if (op == "txn") {
    command = {.op = Command::Op::kTransaction, .key = {}, .idempotency_key = std::move(command.idempotency_key)};
    command.transaction = std::make_shared<const Transaction>(ReadTransaction(object));
  } else if (op == "clock") {
    command = {.op = Command::Op::kClock, .key = {}};
    command.tick = {.from_ms = object.Get<uint64_t>("from"),
                    .by_ms = object.Get<uint64_t>("by"),
                    .limits = {.keys = object.Get<uint64_t>("keys"), .ttl_ms = object.Get<uint64_t>("ttl")}};
  } else if (op == "grant") {
    command = {.op = Command::Op::kGrant, .key = {}, .idempotency_key = std::string(idempotency_key)};
    command.ttl_ms = object.GetInRange<uint64_t>("ttl", kMinLeaseTtlMs, kMaxLeaseTtlMs);
  } else if (op == "keep-alive" || op == "revoke") {
    command = {.op = op == "revoke" ? Command::Op::kRevoke : Command::Op::kKeepAlive,
               .key = {},
               .idempotency_key = std::string(idempotency_key),
               .lease = {object.Get<uint64_t>("lease")}};
  }
  command.owner = {object.Get<uint64_t>("owner", 0)};
  if (!command.idempotency_key.empty()) {
    if (const auto index = object.Find<uint64_t>("idempotency_index")) command.idempotency_index = Index{*index};
  }
  if (!document.ok() || command.op == Command::Op::kNoOp) return {};
  return command;
}

}  // namespace raftly
