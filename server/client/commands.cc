#include "server/client/commands.h"

#include <httplib.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <functional>
#include <future>
#include <iostream>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/flags.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "base/json_writer.h"
#include "base/net/token_file.h"
#include "base/readable.h"
#include "base/shell_quoted.h"
#include "base/terminal.h"
#include "base/utf8.h"
#include "raftly/client.h"
#include "server/client/backup.h"
#include "server/client/endpoints.h"
#include "server/client/health.h"
#include "server/client/import.h"
#include "server/client/lock.h"
#include "server/client/members.h"
#include "server/client/responses.h"
#include "server/http/client/http_client.h"

namespace raftly {
namespace {

using Verb = ClientCommand::Verb;

constexpr int kMaxListRestarts = 3;
// `delete -prefix` sends this many transactions at once, so that they share the syncs and messages of the log. A page
// of a list has no room for more.
constexpr int kConcurrentDeletes = 7;

// Reads a file, or standard input for "-". Fails as soon as there are more than `limit` bytes.
absl::StatusOr<std::string> ReadInput(const std::string& path, size_t limit) {
  std::ifstream file;
  if (path != "-") file.open(path, std::ios::binary);
  std::istream& in = path == "-" ? std::cin : file;
  const std::string name = path == "-" ? "standard input" : path;
  std::string text;
  for (char chunk[1 << 16]; in.read(chunk, sizeof chunk).gcount() > 0;) {
    const auto size = static_cast<size_t>(in.gcount());
    if (text.size() + size > limit)
      return absl::InvalidArgumentError(absl::StrCat(name, " is too long: the limit is ", limit >> 20, " MiB"));
    text.append(chunk, size);
  }
  if (!in.eof() || std::ferror(stdin) != 0) return absl::InvalidArgumentError(name + ": cannot be read");
  return text;
}

// Returns a text like {"key":"k","value":"v","version":7}, with "lease" and "remaining_ms" if the key has them.
std::string JsonLine(const client::KeyValue& found, bool with_value) {
  std::string line = R"({"key":)" + JsonString(found.key);
  if (with_value) AppendBytesField(line += ',', "value", found.value);
  absl::StrAppend(&line, R"(,"version":)", found.version);
  if (found.lease != 0) absl::StrAppend(&line, R"(,"lease":)", found.lease);
  if (found.remaining) absl::StrAppend(&line, R"(,"remaining_ms":)", found.remaining->count());
  return line + "}";
}

// Returns a value for a line of text, which never contains binary data.
std::string Shown(const std::string& value) {
  return IsUtf8(value) ? value : absl::StrCat("<", value.size(), " bytes of binary data>");
}

std::string ToText(const client::KeyValue& found) {
  std::string line = absl::StrCat(found.key, " = ", Shown(found.value));
  if (found.lease != 0) absl::StrAppend(&line, "  (lease ", found.lease, ")");
  if (found.remaining) absl::StrAppend(&line, "  (expires in ", ReadableDuration(found.remaining->count()), ")");
  return line;
}

absl::StatusOr<std::string> Fields(const std::string& body) {
  JsonDocument document(body);
  std::string out;
  for (const auto& [name, text] : document.object().fields()) {
    absl::StrAppend(&out, out.empty() ? "" : "\n", std::string(name), ": ", std::string(text));
  }
  if (!document.ok()) return document.status();
  return out;
}

std::vector<std::string> ToLines(const client::TransactionResult& result) {
  std::vector<std::string> lines = {result.succeeded ? "succeeded: true" : "succeeded: false",
                                    absl::StrCat("index: ", result.index)};
  if (result.value_dropped) lines.emplace_back("the results are no longer stored");
  for (const auto& step : result.results) {
    lines.push_back(absl::StrCat(step.op, " ", step.key,
                                 step.value          ? " = " + Shown(*step.value)
                                 : step.version == 0 ? " not found"
                                                     : ""));
  }
  return lines;
}

std::string JsonLine(const client::Change& change) {
  return JoinObjects(Dump({{"id", change.id}, {"op", change.deleted ? "delete" : "put"}}),
                     JsonLine({change.key, change.value, change.version, change.lease, change.remaining},
                              /*with_value=*/!change.deleted));
}

std::string ToText(const client::Change& change) {
  return absl::StrCat(change.version, change.deleted ? " delete " : " put ", change.key,
                      change.deleted ? "" : " = " + Shown(change.value));
}

std::string JsonLine(const std::string& file, const BackupReport& report) {
  const LogPosition at = report.header.last_included;
  Json json = {{"file", file},
               {"index", at.index.value},
               {"term", at.term.value},
               {"cluster_id", report.cluster_id},
               {"bytes", report.bytes}};
  if (report.format) json["format"] = *report.format;
  return Dump(json);
}

std::string ToText(const std::string& file, const BackupReport& report) {
  return absl::StrCat("OK: ", file, ": ", Describe(report));
}

std::string JsonLine(const client::Lease& lease, bool details) {
  Json json = {{"id", lease.id}, {"ttl_ms", lease.ttl.count()}};
  if (!details) return Dump(json);
  json["remaining_ms"] = lease.remaining.count();
  return JoinObjects(Dump(json), ObjectWith("keys", JsonStrings(lease.keys)));
}

std::string ToText(const client::Lease& lease) {
  return absl::StrCat("lease ", lease.id, ": ", lease.remaining.count(), " of ", lease.ttl.count(), " ms left");
}

// Escapes line breaks as WithoutControlCharacters escapes the other control characters.
std::string OnOneLine(const std::string& text) { return absl::StrReplaceAll(text, {{"\n", "\\u000a"}}); }

// Returns a flag that users can paste into a shell.
std::string FlagToCopy(const char* flag, const std::string& value) {
  return absl::StrCat(flag, LooksLikeFlag(value) ? "=" : " ", ShellQuoted(value));
}

std::string WithoutNewline(std::string text) {
  absl::StripTrailingAsciiWhitespace(&text);
  return text;
}

ExitCode CodeOf(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kOk:
      return ExitCode::kDone;
    case absl::StatusCode::kAborted:
      return ExitCode::kConditionFailed;
    case absl::StatusCode::kAlreadyExists:
      return ExitCode::kBusy;
    case absl::StatusCode::kDeadlineExceeded:
      return ExitCode::kUnknown;
    case absl::StatusCode::kUnauthenticated:
    case absl::StatusCode::kPermissionDenied:
      return ExitCode::kNotAllowed;
    default:
      return ExitCode::kError;
  }
}

// If several transactions fail, an unknown outcome counts most, because other errors say that nothing was executed.
absl::Status DeleteAll(client::Client& client, const std::vector<client::KeyValue>& keys) {
  std::vector<std::future<absl::Status>> results;
  client::Transaction batch;
  for (const client::KeyValue& found : keys) {
    batch.then.push_back({.op = client::Step::Op::kDelete, .key = found.key});
    if (batch.then.size() < client::kMaxTransactionSteps && &found != &keys.back()) continue;
    results.push_back(std::async(
        std::launch::async, [&client, full = std::exchange(batch, {})] { return client.Transact(full).status(); }));
  }
  absl::Status worst;
  for (auto& result : results) {
    if (absl::Status status = result.get(); worst.ok() || absl::IsDeadlineExceeded(status)) worst = std::move(status);
  }
  return worst;
}

class Runner {
 public:
  Runner(const ClientCommand& command, std::FILE* out, std::FILE* err) : command_(command), out_(out), err_(err) {}

  ExitCode Run() {
    if (absl::Status status = Execute(); !status.ok()) return PrintError(status);
    // After a write, a failure status would say that it was not executed.
    const bool only_reads =
        command_.verb == Verb::kGet || command_.verb == Verb::kList || command_.verb == Verb::kWatch;
    if (only_reads && (std::fflush(out_) != 0 || std::ferror(out_) != 0))
      return PrintError(absl::InternalError("cannot write the output"));
    return code_;
  }

 private:
  absl::Status Execute() {
    if (command_.verb == Verb::kVerify) return PrintReport(VerifyBackup(command_.file), out_);
    auto token = ReadTokenFile({"token-file", command_.token_file});
    if (!token.ok()) return token.status();
    if (command_.verb == Verb::kBackup) return Backup(*token);
    if (command_.verb == Verb::kHealth) return Health(*token);
    if (IsMembershipCommand(command_.verb)) return Members(*token);
    auto client = client::Client::Open({.endpoints = command_.endpoints,
                                        .token = *std::move(token),
                                        .allow_plaintext_token = command_.allow_plaintext_token,
                                        .ca_certificates = command_.ca_certificates,
                                        .deadline = command_.deadline,
                                        .first_contact_timeout = command_.first_contact_timeout});
    if (!client.ok()) return client.status();
    return Execute(**client);
  }

  absl::Status Execute(client::Client& client) {
    const client::WriteOptions write{.if_version = command_.if_version,
                                     .idempotency_key = command_.idempotency_key,
                                     .lease = command_.lease.value_or(0),
                                     .ttl = command_.ttl};
    const std::string& key = command_.key;
    switch (command_.verb) {
      case Verb::kPut:
        if (command_.from_stdin) return PutStandardInput(client, write);
        return Put(client, command_.value, write);
      case Verb::kDelete:
        if (command_.prefix) return DeletePrefix(client);
        return PrintVersion(client.Delete(key, write), absl::StrCat("OK: ", key, " is now absent"));
      case Verb::kGet:
        return Get(client);
      case Verb::kAdd:
        return PrintValue(client.Add(key, command_.delta, write));
      case Verb::kAppend:
        return PrintValue(client.Append(key, command_.value, write));
      case Verb::kList:
        return List(client);
      case Verb::kWatch:
        return client.Watch(
            {.prefix = key, .from = command_.from, .last_id = command_.last_id, .stale = command_.stale},
            [this](const client::Change& change) {
              PrintLine(command_.json ? JsonLine(change) : ToText(change));
              // End the watch if the output cannot be written, for example to a closed pipe.
              return std::fflush(out_) == 0;
            });
      case Verb::kTransaction:
        return Transact(client, write);
      case Verb::kImport:
        return Import(client);
      case Verb::kLock:
        return Lock(client);
      case Verb::kLeaseGrant:
        return PrintLease(client.GrantLease(*command_.ttl, {.idempotency_key = write.idempotency_key}));
      case Verb::kLeaseShow:
        return PrintLease(client.GetLease(write.lease));
      case Verb::kLeaseKeepAlive:
        return command_.once ? PrintLease(client.KeepAlive(write.lease)) : HoldUntilLost(client, write.lease);
      case Verb::kLeaseRevoke:
        return Revoke(client, write);
      case Verb::kStatus:
        return Status(client);
      default:  // backup, verify, health and the membership commands never get here
        break;
    }
    return absl::OkStatus();
  }

  absl::Status PrintVersion(const absl::StatusOr<uint64_t>& version, const std::string& text) {
    if (!version.ok()) return version.status();
    PrintLine(command_.json ? JsonLine({.key = command_.key, .version = *version}, /*with_value=*/false) : text);
    return absl::OkStatus();
  }

  absl::Status PrintValue(const absl::StatusOr<client::VersionedValue>& value) {
    if (!value.ok()) return value.status();
    if (value->value_dropped) {
      return PrintVersion(value->version,
                          absl::StrCat("OK: done at version ", value->version, "; the value is no longer stored"));
    }
    const client::KeyValue found{command_.key, value->value, value->version, value->lease, value->remaining};
    PrintText(command_.json ? JsonLine(found, /*with_value=*/true) : ToText(found));
    return absl::OkStatus();
  }

  absl::Status PrintLease(const absl::StatusOr<client::Lease>& lease) {
    if (!lease.ok()) return lease.status();
    const std::string text = command_.verb == Verb::kLeaseGrant ? absl::StrCat(lease->id) : ToText(*lease);
    PrintLine(command_.json ? JsonLine(*lease, command_.verb == Verb::kLeaseShow) : text);
    if (command_.json) return absl::OkStatus();
    for (const std::string& key : lease->keys) PrintLine(key);
    return absl::OkStatus();
  }

  // Returns only if the first keep-alive fails. Otherwise it ends the process when the lease may be lost.
  absl::Status HoldUntilLost(client::Client& client, uint64_t id) {
    std::promise<absl::Status> loss;
    const auto held = client.HoldLease(id, [&](const absl::Status& why) { loss.set_value(why); });
    if (!held.ok()) return held.status();
    PrintLease((*held)->lease()).IgnoreError();
    std::fflush(out_);
    const ExitCode code = PrintError(loss.get_future().get());
    std::fflush(err_);
    // Scripts stop their work when this process ends, so it must not wait for a keep-alive that is in progress.
    std::_Exit(static_cast<int>(code));
  }

  absl::Status Revoke(client::Client& client, const client::WriteOptions& write) {
    if (absl::Status status = client.RevokeLease(write.lease, {.idempotency_key = write.idempotency_key}); !status.ok())
      return status;
    PrintLine(command_.json ? Dump({{"id", write.lease}}) : absl::StrCat("OK: revoked lease ", write.lease));
    return absl::OkStatus();
  }

  absl::Status Get(client::Client& client) {
    const auto value = client.Get(command_.key, {.stale = command_.stale});
    if (absl::IsNotFound(value.status())) {
      PrintError(absl::NotFoundError(absl::StrCat("key \"", command_.key, "\" not found")));
      code_ = ExitCode::kNotFound;
      return absl::OkStatus();
    }
    if (!value.ok() || !command_.raw) return PrintValue(value);
    std::fwrite(value->value.data(), 1, value->value.size(), out_);
    return absl::OkStatus();
  }

  absl::Status PutStandardInput(client::Client& client, const client::WriteOptions& write) {
    const auto value = ReadInput("-", client::kMaxValueSize);
    if (!value.ok()) return value.status();
    // In a pipeline, empty input usually means that the previous command has failed.
    if (value->empty() && !command_.allow_empty)
      return absl::InvalidArgumentError("standard input is empty; to store an empty value, add -allow-empty");
    return Put(client, *value, write);
  }

  // Does not print the value, which may be a secret.
  absl::Status Put(client::Client& client, const std::string& value, const client::WriteOptions& write) {
    const absl::StatusOr<uint64_t> version = client.Put(command_.key, value, write);
    return PrintVersion(version, absl::StrCat("OK: ", command_.key, " has version ", version.value_or(0)));
  }

  absl::Status DeletePrefix(client::Client& client) {
    client::ListOptions options{
        .prefix = command_.key, .limit = kConcurrentDeletes * client::kMaxTransactionSteps, .values = false};
    uint64_t deleted = 0;
    // The error omits the idempotency key of the batch, because the command can simply be repeated.
    const auto interrupted = [&](const absl::Status& why) {
      return absl::Status(why.code(), absl::StrCat(why.message(), "; at least ", deleted, " keys were deleted"));
    };
    while (true) {
      const auto page = client.List(options);
      if (!page.ok()) return interrupted(page.status());
      if (const absl::Status status = DeleteAll(client, page->keys); !status.ok()) return interrupted(status);
      deleted += page->keys.size();
      if (!page->next) break;
      options.after = *page->next;
    }
    PrintLine(command_.json ? Dump({{"deleted", deleted}}) : absl::StrCat("OK: deleted ", deleted, " keys"));
    return absl::OkStatus();
  }

  void PrintKey(const client::KeyValue& found) {
    PrintLine(command_.json ? JsonLine(found, command_.values) : command_.values ? ToText(found) : found.key);
  }

  absl::Status List(client::Client& client) {
    client::ListOptions options{.prefix = command_.key,
                                .after = command_.after,
                                .limit = command_.limit.value_or(command_.all ? 1000 : 100),
                                .values = command_.values,
                                .stale = command_.stale};
    if (command_.all && !options.stale && options.after.empty()) {
      return client.Follow({options.prefix, options.limit, options.values, kMaxListRestarts},
                           [this](const client::PrefixCopy& copy) {
                             for (const auto& [key, found] : copy.keys) PrintKey(found);
                             return false;
                           });
    }
    while (true) {
      const auto page = client.List(options);
      if (!page.ok()) return page.status();
      for (const client::KeyValue& found : page->keys) PrintKey(found);
      if (!page->next) return absl::OkStatus();
      if (!command_.all) {
        const std::string& last = *page->next;
        const bool can_be_copied = last == WithoutControlCharacters(last) && last.find_first_of("\t\n") == last.npos;
        const std::string more = "there are more keys: use -all";
        can_be_copied ? PrintMessage(more + ", or", FlagToCopy("-after", last)) : PrintMessage(more);
        return absl::OkStatus();
      }
      options.after = *page->next;
    }
  }

  absl::Status Lock(client::Client& client) {
    const auto report = [this](const absl::Status& error) { return static_cast<int>(PrintError(error)); };
    code_ = static_cast<ExitCode>(ExecWithLock(client, command_, report));
    return absl::OkStatus();
  }

  absl::Status Import(client::Client& client) {
    const auto lines = ReadInput(command_.file, kMaxImportBytes);
    if (!lines.ok()) return lines.status();
    const auto count = ImportKeys(client, *lines);
    if (!count.ok()) return count.status();
    Json json = {{"imported", count->imported}};
    std::string text = absl::StrCat("OK: imported ", count->imported, " keys");
    if (count->skipped > 0) {
      json["skipped"] = count->skipped;
      absl::StrAppend(&text, "; skipped ", count->skipped, " that had a lease");
    }
    PrintLine(command_.json ? Dump(json) : text);
    return absl::OkStatus();
  }

  absl::Status Transact(client::Client& client, const client::WriteOptions& write) {
    const auto body = ReadInput(command_.file, client::kMaxRequestSize);
    if (!body.ok()) return body.status();
    const auto answer = client.TransactJson(*body, write);
    if (!answer.ok()) return answer.status();
    const auto result = client::ReadTransactionResult(*answer);
    if (!result.ok()) return result.status();
    if (!result->succeeded) code_ = ExitCode::kConditionFailed;
    for (const std::string& line : command_.json ? std::vector{WithoutNewline(*answer)} : ToLines(*result))
      PrintLine(line);
    return absl::OkStatus();
  }

  absl::Status Status(client::Client& client) {
    const auto body = client.ServerStatus();
    if (!body.ok()) return body.status();
    const auto shown = command_.json ? WithoutNewline(*body) : Fields(*body);
    if (!shown.ok()) return shown.status();
    PrintText(*shown);
    return absl::OkStatus();
  }

  absl::StatusOr<std::unique_ptr<client::Endpoints>> OpenEndpoints(const std::string& token) const {
    auto trust = ReadTlsFiles({.ca_certificates = {"ca", command_.ca_certificates}});
    if (!trust.ok()) return trust.status();
    std::vector<client::Endpoint> parsed;
    for (const std::string& text : command_.endpoints) parsed.push_back(*client::ParseEndpoint(text));
    return std::make_unique<client::Endpoints>(std::move(parsed), *std::move(trust), token,
                                               command_.first_contact_timeout, command_.ca_certificates);
  }

  absl::Status Members(const std::string& token) {
    const auto endpoints = OpenEndpoints(token);
    if (!endpoints.ok()) return endpoints.status();
    const auto answer = (*endpoints)->Send(MembersRequest(command_), client::Clock::now() + command_.deadline);
    if (!answer.ok()) return answer.status();
    remedy_ = JsonDocument(answer->body).object().Get<std::string>("command", "");
    // Here, HTTP 412 means that the cluster refused the command. client::Rejected() would misreport it as a version
    // conflict on a key.
    if (answer->status == 412) return absl::FailedPreconditionError(client::Describe(*answer));
    if (answer->status != 200) return client::Rejected(*answer);
    const auto read = FormatMembersResponse(command_, answer->body);
    if (!read.ok()) {
      return absl::InternalError(
          absl::StrCat("invalid response from the server: ", std::string(read.status().message())));
    }
    PrintText(command_.json ? WithoutNewline(answer->body) : read->text);
    if (!command_.json && !read->hint.empty()) PrintMessage(read->hint);
    return absl::OkStatus();
  }

  absl::Status Health(const std::string& token) {
    const auto endpoints = OpenEndpoints(token);
    if (!endpoints.ok()) return endpoints.status();
    const auto health = FetchHealth(**endpoints, command_.deadline);
    if (!health.ok()) return health.status();
    PrintText(command_.json ? WithoutNewline(health->json) : health->text);
    code_ = health->code;
    return absl::OkStatus();
  }

  absl::Status Backup(const std::string& token) {
    const auto opened = OpenEndpoints(token);
    if (!opened.ok()) return opened.status();
    const client::Endpoints& endpoints = **opened;
    const bool shown = isatty(fileno(err_)) != 0;
    uint64_t next = 0;
    const auto progress = [&](uint64_t bytes) {
      if (!shown || bytes < next) return;
      next = bytes + (uint64_t{1} << 20);
      std::fprintf(err_, "\r%llu MiB ", static_cast<unsigned long long>(bytes >> 20));
    };
    const auto report = TakeBackup(endpoints, command_.file, progress);
    if (shown) std::fputs("\r", err_);
    return PrintReport(report, IsStandardOutput(command_.file) ? err_ : out_);
  }

  absl::Status PrintReport(const absl::StatusOr<BackupReport>& report, std::FILE* to) {
    if (!report.ok()) return report.status();
    if (command_.json) {
      std::fprintf(to, "%s\n", JsonLine(command_.file, *report).c_str());
    } else {
      PrintMessages(to, ToText(command_.file, *report) + "\n");
    }
    return absl::OkStatus();
  }

  // At a terminal, a key or value with a line break must not look like two keys.
  void PrintLine(std::string text) { PrintText(out_is_terminal_ ? OnOneLine(text) : std::move(text)); }

  // `to_copy` ends the message. At a terminal, it gets a line of its own, because wrapping would change it.
  void PrintMessage(const std::string& message, const std::string& to_copy = {}) {
    const std::string text = "raftly-client: " + OnOneLine(message);
    if (to_copy.empty()) return PrintMessages(err_, text + "\n");
    const std::string before = isatty(fileno(err_)) != 0 ? Wrapped("", text, 2) + "  " : text + " ";
    std::fprintf(err_, "%s\n", WithoutControlCharacters(before + to_copy).c_str());
  }

  void PrintText(std::string text) {
    if (out_is_terminal_) text = WithoutControlCharacters(text);
    std::fwrite(text.data(), 1, text.size(), out_);
    std::fputc('\n', out_);
  }

  ExitCode PrintError(const absl::Status& status) {
    const ExitCode code = CodeOf(status);
    std::string message(status.message());
    const auto version = client::ConflictingVersion(status);
    const std::string key = client::IdempotencyKeyOf(status);
    if (command_.json) {
      Json json = {{"error", message}};
      if (!remedy_.empty()) json["command"] = remedy_;
      if (version) json["version"] = *version;
      if (code == ExitCode::kUnknown && !key.empty()) json["idempotency_key"] = key;
      std::fprintf(err_, "%s\n", WithoutControlCharacters(Dump(json)).c_str());
      return code;
    }
    if (version && *version > 0) absl::StrAppend(&message, " (the key's version is ", *version, ")");
    if (version && *version == 0) message += " (the key does not exist)";
    const bool may_retry = !key.empty() && !client::IsTooLateToRetry(status);
    std::string to_copy;
    if (code == ExitCode::kUnknown && may_retry) {
      message += " (to find out whether it was applied, run the command again with";
      to_copy = FlagToCopy("-idempotency-key", key) + ")";
    }
    if (code == ExitCode::kUnknown && !may_retry && command_.verb != Verb::kImport) {
      const char* check = IsMembershipCommand(command_.verb) ? "member list" : "get";
      absl::StrAppend(&message, " (the outcome is unknown; check it with \"", check, "\")");
    }
    PrintMessage(message, to_copy);
    if (!remedy_.empty()) std::fprintf(err_, "  %s\n", WithoutControlCharacters(remedy_).c_str());
    return code;
  }

  const ClientCommand& command_;
  std::FILE* const out_;
  std::FILE* const err_;
  const bool out_is_terminal_ = isatty(fileno(out_)) != 0;
  ExitCode code_ = ExitCode::kDone;
  std::string remedy_;  // the command that the server has proposed with its error
};

}  // namespace

ExitCode RunClientCommand(const ClientCommand& command, std::FILE* out, std::FILE* err) {
  return Runner(command, out, err).Run();
}

}  // namespace raftly
