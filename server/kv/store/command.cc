#include "server/kv/store/command.h"

#include <algorithm>
#include <bit>
#include <concepts>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "base/utf8.h"
#include "server/kv/store/fingerprint.h"

namespace raftly {
namespace {

using Step = Transaction::Step;

enum class Tag : uint8_t {
  kOp = 1,
  kKey,
  kValue,
  kDelta,
  kLease,
  kTtl,
  kIfVersions,
  kUnlessVersions,
  kIf,
  kThen,
  kElse,
  kVersion,
  kFrom,
  kBy,
  kMaxRecords,
  kRecordTtl,
  kOwner,
  kIdempotencyKey,
  kFingerprint,
  kIdempotencyIndex,
};

template <class T, class Type>
concept MaybeConst = std::same_as<std::remove_const_t<T>, Type>;

// The following functions call `visit` with the tag and the value of each field, in the order of the encoding.

void VisitFields(MaybeConst<Transaction::Check> auto& check, auto visit) {
  visit(Tag::kKey, check.key);
  visit(Tag::kVersion, check.version);
}

void VisitOperands(auto& step_or_command, auto visit) {
  visit(Tag::kOp, step_or_command.op);
  visit(Tag::kKey, step_or_command.key);
  visit(Tag::kValue, step_or_command.value);
  visit(Tag::kDelta, step_or_command.delta);
  visit(Tag::kLease, step_or_command.lease.value);
  visit(Tag::kTtl, step_or_command.ttl_ms);
}

void VisitFields(MaybeConst<Step> auto& step, auto visit) { VisitOperands(step, visit); }

void VisitFields(MaybeConst<Command> auto& command, auto visit) {
  VisitOperands(command, visit);
  visit(Tag::kIfVersions, command.if_version.one_of);
  visit(Tag::kUnlessVersions, command.if_version.none_of);
  visit(Tag::kIf, command.transaction.checks);
  visit(Tag::kThen, command.transaction.then);
  visit(Tag::kElse, command.transaction.otherwise);
  visit(Tag::kFrom, command.tick.from_ms);
  visit(Tag::kBy, command.tick.by_ms);
  visit(Tag::kMaxRecords, command.tick.limits.keys);
  visit(Tag::kRecordTtl, command.tick.limits.ttl_ms);
  visit(Tag::kOwner, command.owner.value);
  visit(Tag::kIdempotencyKey, command.idempotency_key);
  visit(Tag::kFingerprint, command.fingerprint);
  visit(Tag::kIdempotencyIndex, command.idempotency_index);
}

// Converts values to the data of fields and back. A number has no leading zero bytes, and each item of a list follows
// its size. Read() returns false if the data is malformed or has an unknown field. With `kSkipsValues`, it leaves the
// values of keys empty, unless they are too long.
template <bool kSkipsValues = false>
struct Codec {
  template <class Number>
  requires std::is_scalar_v<Number>
  static void Write(std::string& out, Number number) {
    const auto bits = static_cast<uint64_t>(number);
    for (int bytes = 8 - std::countl_zero(bits) / 8; bytes-- > 0;) out += static_cast<char>(bits >> (8 * bytes));
  }
  template <class Number>
  requires std::is_scalar_v<Number>
  static bool Read(std::string_view data, Number& number) {
    uint64_t bits = 0;
    for (const char byte : data) bits = bits << 8 | static_cast<uint8_t>(byte);
    number = static_cast<Number>(bits);
    return data.size() <= (std::is_enum_v<Number> ? 1 : sizeof bits);
  }

  static void Write(std::string& out, Index index) { Write(out, index.value); }
  static bool Read(std::string_view data, Index& index) { return Read(data, index.value); }

  static void Write(std::string& out, const std::string& bytes) { out += bytes; }
  static bool Read(std::string_view data, std::string& bytes) {
    bytes = data;
    return true;
  }

  template <class T>
  static void Write(std::string& out, const std::optional<T>& value) {
    if (value) Write(out, *value);
  }
  template <class T>
  static bool Read(std::string_view data, std::optional<T>& value) {
    return Read(data, value.emplace());
  }

  template <class Item>
  static void Write(std::string& out, const std::vector<Item>& items) {
    for (const Item& item : items) WriteSized(out, item);
  }
  template <class Item>
  static bool Read(std::string_view data, std::vector<Item>& items) {
    items.clear();
    while (!data.empty()) {
      const auto item = TakeSized(data);
      if (!item || !Read(*item, items.emplace_back())) return false;
    }
    return true;
  }

  template <class Struct>
  requires std::is_aggregate_v<Struct>
  static void Write(std::string& out, const Struct& fields) {
    VisitFields(fields, [&out](Tag tag, const auto& value) { WriteField(out, tag, value); });
  }
  template <class Struct>
  requires std::is_aggregate_v<Struct>
  static bool Read(std::string_view data, Struct& fields) {
    bool valid = true;
    while (valid && !data.empty()) {
      const auto found = static_cast<Tag>(data.front());
      data.remove_prefix(1);
      const auto field = TakeSized(data);
      if (!field) return false;
      const bool skips = kSkipsValues && found == Tag::kValue && field->size() <= kMaxValueBytes;
      valid = false;
      VisitFields(fields, [&](Tag tag, auto& value) {
        if (tag == found) valid = Read(skips ? "" : *field, value);
      });
    }
    return valid;
  }

  template <class T>
  static void WriteField(std::string& out, Tag tag, const T& value) {
    if (value == T{}) return;
    out += static_cast<char>(tag);
    WriteSized(out, value);
  }

  static void WriteSized(std::string& out, const auto& value) {
    const size_t begin = out.append(sizeof(uint32_t), '\0').size();
    Write(out, value);
    std::string size;
    PutBigEndian(size, static_cast<uint32_t>(out.size() - begin));
    out.replace(begin - size.size(), size.size(), size);
  }
  static std::optional<std::string_view> TakeSized(std::string_view& data) {
    if (data.size() < sizeof(uint32_t)) return std::nullopt;
    const uint32_t size = GetBigEndian<uint32_t>(data, 0);
    data.remove_prefix(sizeof size);
    if (data.size() < size) return std::nullopt;
    return std::exchange(data, data.substr(size)).substr(0, size);
  }
};

absl::Status CheckTtl(uint64_t ttl_ms) {
  if (ttl_ms >= kMinTtlMs && ttl_ms <= kMaxTtlMs) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("ttl_ms must be from ", kMinTtlMs, " to ", kMaxTtlMs));
}

// Checks an operation on one key.
template <class StepOrCommand>
absl::Status CheckOperands(const StepOrCommand& operation) {
  using Kind = typename StepOrCommand::Op;
  if (operation.lease && operation.op != Kind::kPut) return absl::InvalidArgumentError("only a put takes a lease");
  if (operation.ttl_ms != 0 && operation.op != Kind::kPut && operation.op != Kind::kAdd)
    return absl::InvalidArgumentError("only a put and an add take ttl_ms");
  if (operation.ttl_ms != 0 && operation.lease)
    return absl::InvalidArgumentError("a key can have either a lease or ttl_ms, but not both");
  absl::Status status = CheckKey(operation.key);
  status.Update(CheckValue(operation.value));
  if (operation.ttl_ms != 0) status.Update(CheckTtl(operation.ttl_ms));
  return status;
}

absl::Status CheckTransaction(const Transaction& transaction) {
  if (std::max({transaction.checks.size(), transaction.then.size(), transaction.otherwise.size()}) > kMaxSteps)
    return absl::OutOfRangeError(absl::StrCat("a list of a transaction has more than ", kMaxSteps, " items"));
  absl::Status status;
  for (const Transaction::Check& check : transaction.checks) status.Update(CheckKey(check.key));
  for (const auto* steps : {&transaction.then, &transaction.otherwise}) {
    for (const Step& step : *steps)
      status.Update(step.op <= Step::Op::kAppend ? CheckOperands(step) : absl::InvalidArgumentError("unknown step"));
  }
  return status;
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
  if (value.size() <= kMaxValueBytes) return absl::OkStatus();
  return absl::OutOfRangeError(
      absl::StrCat("the value is too long: ", value.size(), " bytes, the limit is ", kMaxValueBytes, " bytes"));
}

// All nodes must agree on which commands are valid, even if they run different versions of Raftly. So if you change
// which commands this function accepts, add a feature bit, so that RaftNode::Propose can check that all nodes support
// the change.
absl::Status CheckCommand(const Command& command) {
  switch (command.op) {
    case Command::Op::kPut:
    case Command::Op::kDelete:
    case Command::Op::kAdd:
    case Command::Op::kAppend:
      return CheckOperands(command);
    case Command::Op::kTransaction:
      return CheckTransaction(command.transaction);
    case Command::Op::kGrant:
      return CheckTtl(command.ttl_ms);
    case Command::Op::kClock:
    case Command::Op::kKeepAlive:
    case Command::Op::kRevoke:
      return absl::OkStatus();
    case Command::Op::kNoOp:
      break;
  }
  return absl::InvalidArgumentError("unknown command");
}

std::string EncodeCommand(const Command& command) {
  std::string out;
  out.reserve(command.key.size() + command.value.size() + command.idempotency_key.size() + 80);
  VisitFields(command, [&](Tag tag, const auto& value) {
    if (tag != Tag::kFingerprint) return Codec<>::WriteField(out, tag, value);
    // The fingerprint covers the preceding fields, and so not the index: a process that repeats the write of another
    // one may know only its key.
    if (!command.idempotency_key.empty()) Codec<>::WriteField(out, tag, FingerprintOf(out)[0]);
  });
  return out;
}

bool IsValidCommand(std::string_view data) {
  Command command;
  return Codec</*kSkipsValues=*/true>::Read(data, command) && CheckCommand(command).ok();
}

Command DecodeCommand(std::string_view data) {
  Command command;
  if (!Codec<>::Read(data, command) || !CheckCommand(command).ok()) return {};
  return command;
}

}  // namespace raftly
