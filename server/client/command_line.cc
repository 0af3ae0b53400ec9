#include "server/client/command_line.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/flags.h"
#include "base/secrets.h"
#include "base/unknown_name.h"
#include "raft/storage/node_id.h"
#include "server/client/endpoints.h"

namespace raftly {
namespace {

using Verb = ClientCommand::Verb;

constexpr std::chrono::seconds kDefaultLockTtl{10};
constexpr char kDefaultAddress[] = "localhost:8001";

struct VerbSpec {
  Verb verb;
  size_t min_operands;
  size_t max_operands;
};

const std::map<std::string, VerbSpec>& Verbs() {
  static const std::map<std::string, VerbSpec> verbs = {
      {"put", {Verb::kPut, 2, 2}},       {"get", {Verb::kGet, 1, 1}},          {"delete", {Verb::kDelete, 1, 1}},
      {"add", {Verb::kAdd, 1, 2}},       {"append", {Verb::kAppend, 2, 2}},    {"list", {Verb::kList, 0, 1}},
      {"watch", {Verb::kWatch, 0, 1}},   {"txn", {Verb::kTransaction, 0, 1}},  {"status", {Verb::kStatus, 0, 0}},
      {"backup", {Verb::kBackup, 1, 1}}, {"leader", {Verb::kLeader, 0, 1}},    {"health", {Verb::kHealth, 0, 0}},
      {"import", {Verb::kImport, 0, 1}}, {"lock", {Verb::kLock, 2, SIZE_MAX}},
  };
  return verbs;
}

// The subcommands of `member`, by name.
const std::map<std::string, VerbSpec>& MemberVerbs() {
  static const std::map<std::string, VerbSpec> verbs = {
      {"list", {Verb::kMemberList, 0, 0}},       {"add", {Verb::kMemberAdd, 3, 3}},
      {"replace", {Verb::kMemberReplace, 4, 4}}, {"remove", {Verb::kMemberRemove, 1, 1}},
      {"promote", {Verb::kMemberPromote, 1, 1}},
  };
  return verbs;
}

const std::map<std::string, VerbSpec>& LeaseVerbs() {
  static const std::map<std::string, VerbSpec> verbs = {
      {"grant", {Verb::kLeaseGrant, 1, 1}},
      {"show", {Verb::kLeaseShow, 1, 1}},
      {"keep-alive", {Verb::kLeaseKeepAlive, 1, 1}},
      {"revoke", {Verb::kLeaseRevoke, 1, 1}},
  };
  return verbs;
}

// Returns the commands to suggest for the unknown command `word`, such as "lst" or "member lst".
std::vector<std::string> CommandsLike(const std::string& word) {
  std::vector<std::string> names = NamesIn(Verbs());
  for (const auto& [name, spec] : MemberVerbs()) names.push_back("member " + name);
  for (const auto& [name, spec] : LeaseVerbs()) names.push_back("lease " + name);
  if (word.find(' ') == std::string::npos) names.insert(names.end(), {"member", "lease"});
  return names;
}

absl::Status ExpectedError(std::string_view what) {
  return absl::InvalidArgumentError(std::string("expected ") + std::string(what));
}

// The functions named Store… return an error that lists the valid values, if `value` is invalid.
absl::Status StoreText(const std::string& value, std::string& out) {
  out = value;
  return value.empty() ? ExpectedError("a value") : absl::OkStatus();
}

absl::Status StoreBoolean(const std::string& value, bool& out) {
  out = value == "true";
  return value == "true" || value == "false" ? absl::OkStatus() : ExpectedError("true or false");
}

absl::Status StorePositive(const std::string& value, std::optional<uint64_t>& out) {
  const bool good = absl::SimpleAtoi(value, &out.emplace()) && *out >= 1;
  return good ? absl::OkStatus() : ExpectedError("a number of at least 1");
}

absl::Status StoreDeadline(const std::string& value, ClientCommand& command) {
  double seconds = 0;
  if (!absl::SimpleAtod(value, &seconds) || !(seconds >= 0.001 && seconds <= 3600))
    return ExpectedError("0.001 to 3600 seconds");
  command.deadline = std::chrono::milliseconds(std::llround(seconds * 1000));
  command.first_contact_timeout.reset();
  return absl::OkStatus();
}

absl::Status StoreTtl(const std::string& value, std::optional<std::chrono::milliseconds>& ttl) {
  double seconds = 0;
  if (!absl::SimpleAtod(value, &seconds) || !(seconds >= 1 && seconds <= 31'536'000))
    return ExpectedError("1 to 31536000 seconds");
  ttl = std::chrono::milliseconds(std::llround(seconds * 1000));
  return absl::OkStatus();
}

absl::Status StoreWait(const std::string& value, ClientCommand& command) {
  double seconds = 0;
  if (!absl::SimpleAtod(value, &seconds) || !(seconds >= 0 && seconds <= 31'536'000))
    return ExpectedError("0 to 31536000 seconds");
  command.wait = std::chrono::milliseconds(std::llround(seconds * 1000));
  return absl::OkStatus();
}

absl::Status StoreLimit(const std::string& value, ClientCommand& command) {
  const bool good = absl::SimpleAtoi(value, &command.limit.emplace()) && command.limit >= 1 && command.limit <= 1000;
  return good ? absl::OkStatus() : ExpectedError("1 to 1000");
}

// The key may be empty, as it is for the first page.
absl::Status StoreAfter(const std::string& value, ClientCommand& command) {
  command.after = value;
  return absl::OkStatus();
}

absl::Status StoreAbsent(const std::string& value, ClientCommand& command) {
  if (value == "true") command.if_version = 0;
  return value == "true" || value == "false" ? absl::OkStatus() : ExpectedError("true or false");
}

// Returns a flag that calls `store`, and adds its name and value to an error.
template <class T>
Flag Storing(absl::Status (*store)(const std::string&, T&), T& out, Flag flag = {}) {
  flag.set = [store, &out](const std::string& name, const std::string& value) {
    absl::Status stored = store(value, out);
    if (stored.ok()) return stored;
    return absl::InvalidArgumentError(
        absl::StrCat("flag -", name, ": ", std::string(stored.message()), ", not \"", WithoutSecrets(value), "\""));
  };
  return flag;
}

// Returns the flags that `verb` accepts in addition to the global ones, or those of all commands if it is nullopt.
FlagTable::Rows CommandFlags(ClientCommand& c, std::optional<Verb> verb) {
  using enum ClientCommand::Verb;
  const Flag boolean = {Flag::Kind::kBoolean};
  FlagTable::Rows rows;
  const auto add = [&](const char* name, const Flag& flag, const std::vector<Verb>& verbs) {
    if (!verb || std::ranges::count(verbs, *verb) > 0) rows.emplace(name, flag);
  };
  add("if-version", Storing(StorePositive, c.if_version), {kPut, kDelete, kAdd, kAppend});
  add("if-absent", Storing(StoreAbsent, c, boolean), {kPut, kAdd, kAppend});
  add("idempotency-key", Storing(StoreText, c.idempotency_key),
      {kPut, kDelete, kAdd, kAppend, kTransaction, kLeaseGrant, kLeaseRevoke});
  add("lease", Storing(StorePositive, c.lease), {kPut});
  add("ttl", Storing(StoreTtl, c.ttl), {kPut, kAdd, kLock});
  add("wait", Storing(StoreWait, c), {kLock});
  add("close", Storing(StoreBoolean, c.close, boolean), {kLock});
  add("once", Storing(StoreBoolean, c.once, boolean), {kLeaseKeepAlive});
  add("stale", Storing(StoreBoolean, c.stale, boolean), {kGet, kList, kWatch});
  add("limit", Storing(StoreLimit, c), {kList});
  add("after", Storing(StoreAfter, c), {kList});
  add("values", Storing(StoreBoolean, c.values, boolean), {kList});
  add("all", Storing(StoreBoolean, c.all, boolean), {kList, kDelete});
  add("raw", Storing(StoreBoolean, c.raw, boolean), {kGet});
  add("stdin", Storing(StoreBoolean, c.from_stdin, boolean), {kPut});
  add("allow-empty", Storing(StoreBoolean, c.allow_empty, boolean), {kPut});
  add("prefix", Storing(StoreBoolean, c.prefix, boolean), {kDelete});
  add("from", Storing(StorePositive, c.from), {kWatch});
  add("learner", Storing(StoreBoolean, c.learner, boolean), {kMemberAdd});
  add("last-id", Storing(StoreText, c.last_id), {kWatch});
  return rows;
}

// Returns `rows` together with the global flags, which may also come before the command and the server address.
FlagTable WithGlobalFlags(FlagTable::Rows rows, ClientCommand& c) {
  rows.insert({{"ca", Storing(StoreText, c.ca_certificates, {.value_name = "file"})},
               {"token-file", Storing(StoreText, c.token_file, {.value_name = "file"})},
               {"allow-plaintext-token", Storing(StoreBoolean, c.allow_plaintext_token, {Flag::Kind::kBoolean})},
               {"deadline", Storing(StoreDeadline, c)},
               {"json", Storing(StoreBoolean, c.json, {Flag::Kind::kBoolean})}});
  return FlagTable(std::move(rows), {.dashes = "-", .strict_values = true});
}

class ArgumentReader {
 public:
  ArgumentReader(const std::vector<std::string>& words, ClientCommand& command)
      : words_(words),
        command_(command),
        command_flags_(CommandFlags(command, std::nullopt)),
        flags_(WithGlobalFlags(command_flags_, command)) {}

  // Parses the flags before the command name. Rejects flags that belong to a specific command.
  absl::Status TakeLeadingFlags() {
    while (at_ < words_.size() && words_[at_].starts_with('-')) {
      if (const std::string name = FlagNameIn(words_[at_]); command_flags_.contains(name))
        return absl::InvalidArgumentError(absl::StrCat("flag -", name, " must follow the command"));
      if (absl::Status status = TakeFlag(); !status.ok()) return status;
    }
    return absl::OkStatus();
  }

  // Parses the rest of the command line. Stores the flags that the verb accepts, and returns the other words as
  // operands. Negative numbers such as -5, and all words after "--", are operands. Any other word that looks like a
  // flag is an error: after an unset shell variable, as in "put k $value -ttl=5", it would become the value.
  absl::StatusOr<std::vector<std::string>> TakeOperands(const VerbSpec& spec) {
    const FlagTable::Rows accepted = CommandFlags(command_, spec.verb);
    std::vector<std::string> operands;
    std::string meant;  // for "-values false": "-values=false"
    while (at_ < words_.size()) {
      if (words_[at_] == "--") {
        operands.insert(operands.end(), words_.begin() + static_cast<std::ptrdiff_t>(at_) + 1, words_.end());
        break;
      }
      if (!LooksLikeFlag(words_[at_])) {
        operands.push_back(Take());
        continue;
      }
      const std::string& word = words_[at_];
      const std::string name = FlagNameIn(word);
      const bool is_known = flags_.rows().contains(name);
      if (command_flags_.contains(name)) {
        if (absl::Status status = CheckCommandFlag(name, accepted); !status.ok()) return status;
      }
      if (absl::Status status = TakeFlag(); !status.ok()) {
        if (is_known || operands.size() >= spec.min_operands) return status;
        return absl::InvalidArgumentError(absl::StrCat(status.message(), " (a key or value like this must follow --)"));
      }
      const bool took_no_value = &word == &words_[at_ - 1] && !absl::StrContains(word, '=');
      if (took_no_value && left() > 0 && (words_[at_] == "true" || words_[at_] == "false"))
        meant = absl::StrCat(word, "=", words_[at_]);
    }
    // In "put KEY -if-absent true", the word can only be the value.
    if (meant.empty() || operands.size() <= spec.min_operands) return operands;
    return absl::InvalidArgumentError(absl::StrCat("write ", meant, ", or put -- before the argument"));
  }

  size_t left() const { return words_.size() - at_; }
  const std::string& Take() { return words_[at_++]; }
  // An invalid address counts too, such as the empty one of an unset shell variable.
  bool IsAtAddress() const {
    const std::string& word = words_[at_];
    return word.empty() || word == "localhost" || word.find_first_of(":,.0123456789") != word.npos;
  }

 private:
  absl::Status CheckCommandFlag(const std::string& name, const FlagTable::Rows& accepted) {
    if (!accepted.contains(name))
      return absl::InvalidArgumentError(absl::StrCat("flag -", name, " does not apply to this command"));
    // A later flag must not silently replace an earlier condition, lease or idempotency key.
    if (!taken_.insert(name).second) return absl::InvalidArgumentError(absl::StrCat("flag -", name, " is repeated"));
    if (taken_.contains("if-version") && taken_.contains("if-absent")) {
      return absl::InvalidArgumentError("use either -if-version or -if-absent");
    }
    return absl::OkStatus();
  }

  absl::Status TakeFlag() {
    const absl::StatusOr<FlagValue> flag = flags_.Read(words_, at_);
    ++at_;
    return flag.ok() ? flags_.Set(*flag) : flag.status();
  }

  const std::vector<std::string>& words_;
  ClientCommand& command_;
  const FlagTable::Rows command_flags_;
  const FlagTable flags_;
  size_t at_ = 0;
  std::set<std::string> taken_;  // the flags of the command that were read so far
};

// Sets the addresses, and the files that no flag has set. The variables describe one cluster together, so they must not
// be used with an address from the command line: the token would reach another cluster.
absl::Status TakeFromEnvironment(const ClientEnvironment& environment, ClientCommand& command) {
  std::string addresses;
  for (const auto& [name, out] :
       {std::pair("RAFTLY_CLIENT_ADDR", &addresses), std::pair("RAFTLY_CLIENT_CA", &command.ca_certificates),
        std::pair("RAFTLY_CLIENT_TOKEN_FILE", &command.token_file)}) {
    const char* value = environment(name);
    if (value == nullptr || !out->empty()) continue;
    if (*value == '\0')
      return absl::InvalidArgumentError(absl::StrCat(name, " is empty: give it a value, or unset it"));
    *out = value;
  }
  command.endpoints = absl::StrSplit(addresses.empty() ? kDefaultAddress : addresses, ',');
  return absl::OkStatus();
}

absl::Status CheckEndpoints(const ClientCommand& command) {
  for (const std::string& text : command.endpoints) {
    const auto endpoint = client::ParseEndpoint(text);
    if (!endpoint.ok()) {
      return absl::InvalidArgumentError(
          absl::StrCat("address \"", WithoutSecrets(text), "\": ", std::string(endpoint.status().message())));
    }
    if (!endpoint->tls && !command.ca_certificates.empty()) {
      return absl::InvalidArgumentError(absl::StrCat(
          "address \"", WithoutSecrets(text), "\" must begin with https://, because -ca or RAFTLY_CLIENT_CA is set"));
    }
  }
  return absl::OkStatus();
}

// Fails if the token would travel unencrypted to another machine, unless -allow-plaintext-token is set. Requires that
// CheckEndpoints succeeded.
absl::Status CheckTokenStaysSecret(const ClientCommand& command) {
  absl::Status status;
  if (command.token_file.empty() || command.allow_plaintext_token) return status;
  for (const std::string& text : command.endpoints)
    status.Update(client::CheckSafeForToken(*client::ParseEndpoint(text), "-allow-plaintext-token"));
  return status;
}

absl::Status Checked(std::string_view argument, const std::string& value, const absl::Status& status) {
  if (status.ok()) return status;
  return absl::InvalidArgumentError(
      absl::StrCat(std::string(argument), " \"", WithoutSecrets(value), "\": ", std::string(status.message())));
}

absl::Status SetMemberAddresses(const std::string& id, const std::string& grpc, const std::string& http,
                                ClientCommand& command) {
  command.grpc = grpc;
  command.http = http;
  absl::Status status = Checked("ID", id, CheckNodeId(id));
  status.Update(Checked("GRPC", grpc, ParseAddress(grpc).status()));
  status.Update(Checked("HTTP", http, ParseAddress(http).status()));
  return status;
}

absl::Status SetPrefixToDelete(const std::string& prefix, ClientCommand& command) {
  command.key = prefix;
  if (!command.prefix) return absl::InvalidArgumentError("flag -all needs -prefix as well");
  if (command.if_version || !command.idempotency_key.empty())
    return absl::InvalidArgumentError("flag -prefix cannot be combined with -if-version or -idempotency-key");
  if (prefix.empty() && !command.all)
    return absl::InvalidArgumentError("the prefix is empty; to delete all keys, add -all");
  return absl::OkStatus();
}

absl::Status SetOperands(const std::vector<std::string>& operands, ClientCommand& command) {
  const std::string first = operands.empty() ? "" : operands[0];
  switch (command.verb) {
    case Verb::kLock:
      command.key = first;
      command.program.assign(operands.begin() + 1, operands.end());
      if (!command.ttl) command.ttl = kDefaultLockTtl;
      // Otherwise NAME/ would look like the lock NAME, but not exclude it.
      if (first.ends_with('/')) return absl::InvalidArgumentError("the lock's name must not end with a slash");
      return first.empty() ? absl::InvalidArgumentError("the lock's name is empty") : absl::OkStatus();
    case Verb::kBackup:
    case Verb::kImport:
    case Verb::kTransaction:
      command.file = operands.empty() ? "-" : first;
      return command.file.empty() ? absl::InvalidArgumentError("the file's name is empty") : absl::OkStatus();
    case Verb::kList:
    case Verb::kWatch:
    case Verb::kStatus:
    case Verb::kHealth:
    case Verb::kVerify:
      command.key = first;
      return absl::OkStatus();
    case Verb::kLeaseGrant:
      return Checked("SECONDS", first, StoreTtl(first, command.ttl));
    case Verb::kLeaseShow:
    case Verb::kLeaseKeepAlive:
    case Verb::kLeaseRevoke:
      return Checked("ID", first, StorePositive(first, command.lease));
    case Verb::kLeader:
      command.member = first;
      return operands.empty() ? absl::OkStatus() : Checked("ID", first, CheckNodeId(first));
    case Verb::kMemberList:
      return absl::OkStatus();
    case Verb::kMemberRemove:
    case Verb::kMemberPromote:
      command.member = first;
      return Checked("ID", first, CheckNodeId(first));
    case Verb::kMemberAdd:
      command.member = first;
      return SetMemberAddresses(first, operands[1], operands[2], command);
    case Verb::kMemberReplace:
      command.member = first;
      command.replacement = operands[1];
      if (absl::Status status = Checked("OLD", first, CheckNodeId(first)); !status.ok()) return status;
      return SetMemberAddresses(operands[1], operands[2], operands[3], command);
    case Verb::kAdd:
      if (operands.size() < 2) {
        command.delta = 1;
      } else if (!absl::SimpleAtoi(operands[1], &command.delta)) {
        return absl::InvalidArgumentError(absl::StrCat("\"", operands[1], "\" is not a 64-bit integer"));
      }
      break;
    case Verb::kPut:
    case Verb::kAppend:
      if (!command.from_stdin) command.value = operands[1];
      break;
    case Verb::kGet:
      if (command.raw && command.json) return absl::InvalidArgumentError("use either -raw or -json");
      break;
    case Verb::kDelete:
      if (command.prefix || command.all) return SetPrefixToDelete(first, command);
      break;
  }
  command.key = first;
  return first.empty() ? absl::InvalidArgumentError("the key is empty") : absl::OkStatus();
}

}  // namespace

absl::StatusOr<ClientCommand> ParseClientCommand(const std::vector<std::string>& arguments,
                                                 const ClientEnvironment& environment) {
  ClientCommand command;
  ArgumentReader words(arguments, command);
  if (absl::Status status = words.TakeLeadingFlags(); !status.ok()) return status;
  if (words.left() == 2 && arguments[arguments.size() - 2] == "verify") {
    command.verb = Verb::kVerify;
    command.file = arguments.back();
    return command;
  }
  if (words.left() > 0 && words.IsAtAddress()) command.endpoints = absl::StrSplit(words.Take(), ',');
  if (absl::Status status = CheckEndpoints(command); !status.ok()) return status;
  if (absl::Status status = words.TakeLeadingFlags(); !status.ok()) return status;
  if (words.left() == 0) return absl::InvalidArgumentError("expected a command");
  std::string word = words.Take();
  const auto& verbs = word == "member" ? MemberVerbs() : word == "lease" ? LeaseVerbs() : Verbs();
  std::string name = word;
  if (word == "member" || word == "lease") {
    if (absl::Status status = words.TakeLeadingFlags(); !status.ok()) return status;
    if (words.left() == 0) {
      const char* choices =
          word == "member" ? "list, add, replace, remove or promote" : "grant, show, keep-alive or revoke";
      return absl::InvalidArgumentError(absl::StrCat("\"", word, "\" must be followed by ", choices));
    }
    name = words.Take();
    absl::StrAppend(&word, " ", name);
  }
  const auto verb = verbs.find(name);
  if (verb == verbs.end())
    return absl::InvalidArgumentError(UnknownName("command", WithoutSecrets(word), CommandsLike(word)));
  command.verb = verb->second.verb;
  const auto operands = words.TakeOperands(verb->second);
  if (!operands.ok()) return operands.status();
  if (command.endpoints.empty()) {
    if (absl::Status status = TakeFromEnvironment(environment, command); !status.ok()) return status;
  }
  // Check the server addresses again now that all flags are parsed, because the -ca flag requires https://.
  if (absl::Status status = CheckEndpoints(command); !status.ok()) return status;
  if (absl::Status status = CheckTokenStaysSecret(command); !status.ok()) return status;
  // After an unset shell variable, the program must not become the lock's name.
  if (command.verb == Verb::kLock && (operands->size() < 2 || arguments[arguments.size() - operands->size()] != "--"))
    return absl::InvalidArgumentError("expected lock NAME [FLAGS] -- COMMAND...");
  auto [_, min_operands, max_operands] = verb->second;
  if (command.from_stdin) min_operands = max_operands = 1;
  if (operands->size() < min_operands || operands->size() > max_operands) {
    return absl::InvalidArgumentError(absl::StrCat(
        "\"", word, "\" takes ", min_operands, min_operands == max_operands ? "" : absl::StrCat(" to ", max_operands),
        " arguments, not ", operands->size()));
  }
  if (absl::Status status = SetOperands(*operands, command); !status.ok()) return status;
  return command;
}

constexpr char kClientUsage[] = R"(example: raftly-client put greeting hello
         raftly-client localhost:8002 get greeting

usage: raftly-client [FLAGS] [ADDR[,ADDR...]] COMMAND
       raftly-client verify FILE
       raftly-client help [COMMAND]

ADDR is the address of any node: host:port, :port, http://host:port or
https://host:port. With several addresses, the client tries the next one if a
node does not respond. The variables RAFTLY_CLIENT_ADDR (default
localhost:8001), RAFTLY_CLIENT_CA and RAFTLY_CLIENT_TOKEN_FILE are read only if
ADDR is omitted.

Keys:
  put KEY VALUE [-if-version N | -if-absent] [-ttl SECONDS | -lease ID]
                          set a key; it is deleted after -ttl seconds, or when
                          the lease ends
  put KEY -stdin [-allow-empty]
                          set a key to the raw bytes on standard input; empty
                          input needs -allow-empty
  get KEY [-stale] [-raw] print a key's value, and its lease or remaining time;
                          with -raw, only the value's exact bytes
  delete KEY [-if-version N]
                          delete a key
  delete PREFIX -prefix [-all]
                          delete all keys that begin with PREFIX, in batches; an
                          empty prefix needs -all
  add KEY [N] [-ttl SECONDS]
                          add N (default 1) to a number; takes the same
                          conditions as put; -ttl applies only to a new key
  append KEY TEXT         append TEXT to a value; same conditions as put
  list [PREFIX] [-limit N] [-after KEY] [-values=false] [-all] [-stale]
                          list keys in byte order: N (default 100), or all in
                          pages of N (default 1000); -all prints the keys of one
                          log index, except with -stale or -after
  watch [PREFIX] [-from INDEX] [-last-id ID] [-stale]
                          print a line for each new change until Ctrl-C; starts
                          now, at INDEX, or after the change ID (-json prints
                          ids)
  txn [FILE]              run a transaction: JSON as in POST /api/txn, from FILE
                          or standard input
  import [FILE]           load the output of list -all -json from FILE or
                          standard input, up to 1 GiB; overwrites keys, deletes
                          nothing, is not atomic, keeps the remaining times to
                          live, and skips keys with a lease

Leases:
  lock NAME [-ttl SECONDS] [-wait SECONDS] [-close] -- COMMAND...
                          wait for the lock, then exec COMMAND; the lock is held
                          until COMMAND and (without -close) the programs it
                          starts have exited; if the lease (default 10 s) may be
                          lost, COMMAND gets TERM and then KILL; sets
                          RAFTLY_LOCK_KEY and RAFTLY_LOCK_TOKEN for fencing
  lease grant SECONDS     create a lease with this TTL and print its id
  lease keep-alive ID [-once]
                          renew a lease until Ctrl-C, or once; exits with 1 as
                          soon as the lease has ended or may have expired
  lease show ID           print a lease's remaining time and its keys
  lease revoke ID         end a lease and delete its keys

The cluster:
  status                  print the status of the first node that responds
  health                  print the cluster's problems and what to do about them
  backup FILE             save the cluster's state (-: standard output)
  verify FILE             check a backup
  member list             list the members and their progress
  member add ID GRPC HTTP [-learner]
                          add the node that listens at these addresses
                          (host:port); it becomes a voter once it has caught up,
                          or stays a read replica with -learner
  member replace OLD ID GRPC HTTP
                          replace member OLD; use the same ID if the node has a
                          new address or lost its data directory
  member remove ID        remove a member
  member promote ID       make a learner a voter
  leader [ID]             transfer leadership to voter ID, or to one that the
                          leader chooses

The bracketed flags above and -idempotency-key go after the command. The other
flags can also go before it. Words after -- are never flags.
  -json                   print each result as one line of JSON, and errors as
                          JSON on standard error
  -deadline SECONDS       how long to retry a request (default 10, but only 1 if
                          no server is reachable)
  -idempotency-key K      idempotency key for a write (default: random); a write
                          repeated with the same key runs only once
  -ca FILE                for https://: CA certificates to trust in addition to
                          the system's
  -token-file FILE        file containing the token, if the server needs one
  -allow-plaintext-token  send the token to other machines even without
                          https://, exposing it on the network
  -version                as the first argument: print the version

exit status
  0   success
  1   not executed: invalid command line or request, or no node executed it
      before the deadline
  3   get: the key does not exist
  4   -if-version or -if-absent did not match; txn: "else" was executed
  5   outcome unknown: a node may have executed the request; the message says
      how to find out
  6   the token is missing or unknown, or its role does not permit the request
  7   health: the cluster is degraded
  8   health: the cluster has a critical problem
  75  lock: the lock was still held when -wait ran out
)";

absl::StatusOr<std::string> ClientUsage(const std::string& command) {
  if (command.empty()) return kClientUsage;
  std::string usage;
  bool is_wanted = false;
  for (const absl::string_view line : absl::StrSplit(kClientUsage, '\n')) {
    // The description of a command is indented further than its name.
    if (!absl::StartsWith(line, "   ")) is_wanted = absl::StartsWith(absl::StrCat(line, " "), "  " + command + " ");
    if (is_wanted) absl::StrAppend(&usage, line, "\n");
  }
  if (usage.empty()) return absl::InvalidArgumentError(UnknownName("command", command, CommandsLike(command)));
  return "usage: raftly-client [FLAGS] [ADDR[,ADDR...]] COMMAND\n\n" + usage +
         "\nraftly-client help explains ADDR, the common flags and the exit statuses.\n";
}

}  // namespace raftly
