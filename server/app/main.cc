// raftly-server: one node of a cluster (docs/configuration.md).
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <future>
#include <iostream>
#include <new>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "base/clock.h"
#include "base/terminal.h"
#include "library/logging/log.h"
#include "library/logging/log_rate_limiter.h"
#include "library/offline.h"
#include "library/randomness.h"
#include "raft/env/posix_files.h"
#include "raft/repair/directory_report.h"
#include "raft/storage/member_addresses.h"
#include "server/api/access/tokens.h"
#include "server/app/config/memory_size.h"
#include "server/app/config/options.h"
#include "server/app/exit_status.h"
#include "server/app/health_check.h"
#include "server/app/offline/addresses.h"
#include "server/app/offline/data_dir_tools.h"
#include "server/app/offline/format_0/migration.h"
#include "server/app/offline/restore.h"
#include "server/app/remedy.h"
#include "server/app/server.h"
#include "server/app/signals.h"
#include "server/http/engine/fd_limit.h"
#include "transport/grpc/grpc_versions.h"

namespace raftly {
namespace {

// Before the process exits, it waits at most this long for its last log lines to be written.
constexpr std::chrono::nanoseconds kLogFlushTimeout = std::chrono::seconds(1);

std::string AsError(const std::string& lines) {
  return IsJournal(STDERR_FILENO) ? WithJournalPriority(LogLevel::kError, lines) : lines;
}

int Fail(const absl::Status& status) {
  PrintMessages(stderr, AsError(absl::StrCat("raftly-server: ", status.message(), "\n")));
  return kExitPermanentFailure;
}

int CheckHealthOf(const Options& options) {
  const absl::Status health = CheckHealth(options.health_check_url, options.tls.ca_certificates);
  return health.ok() ? 0 : Fail(health);
}

// Called for an exception that nobody catches. If the system has no more threads or memory, prints what to do and
// exits. Any other exception is a bug: aborts the process, which leaves a core dump.
[[noreturn]] void TerminateHandler() {
  try {
    std::rethrow_exception(std::current_exception());
  } catch (const std::system_error& error) {
    if (error.code() == std::errc::resource_unavailable_try_again) {
      Fail(absl::ResourceExhaustedError(absl::StrCat("cannot start a thread: ", error.what(),
                                                     " (check ulimit -u, ulimit -v and pids.max of the cgroup)")));
      std::_Exit(kExitTemporaryFailure);
    }
    Fail(absl::InternalError(error.what()));
  } catch (const std::bad_alloc&) {
    Fail(absl::ResourceExhaustedError("out of memory (check ulimit -v and memory.max of the cgroup)"));
    std::_Exit(kExitTemporaryFailure);
  } catch (...) {
    Fail(absl::InternalError("unknown exception (this is a bug)"));
  }
  std::abort();
}

// Logs the errors of gRPC and Protobuf, at most one per minute from each place in their code.
GrpcErrorHandler GrpcErrorsTo(const Logger& log) {
  return [&log, limit = LogRateLimiter(std::chrono::minutes(1))](const std::string& source,
                                                                 const std::string& message) mutable {
    const auto suppressed_count = limit.Allow(source, SteadyNow());
    if (!suppressed_count) return;
    log.Warn("gRPC reports an error", WithSuppressedCount({{"error", message}, {"source", source}}, *suppressed_count));
  };
}

// Only an initial member stores the addresses in its flags.
absl::Status CheckFirstAddresses(FileSystem& files, const Options& options) {
  if (options.join || !options.restore.empty() || files.Read(options.data_dir + "/identity").ok())
    return absl::OkStatus();
  absl::Status usable = CheckFirstMembers(FirstMembers(options), AddressForm::kHostAndPort);
  if (usable.ok()) return usable;
  return absl::InvalidArgumentError(absl::StrCat(
      usable.message(),
      "; list each node in -peers and -http-peers, including this one, with the address at which the others reach it"));
}

// Restores a backup if the flag -restore requires it. Checks that the node may start with its data directory.
absl::Status PrepareDataDirectory(FileSystem& files, const Options& options, const Logger& log) {
  if (auto status = CheckDiskFlags(options); !status.ok()) return status;
  if (auto status = CheckIsServerDirectory(files, options.data_dir); !status.ok()) return status;
  if (auto status = CheckFirstAddresses(files, options); !status.ok()) return status;
  if (options.restore.empty()) {
    const absl::Status status = CheckMayStart(files, options);
    return status.ok() ? format_0::CheckNotOld(files, options.data_dir) : status;
  }
  const absl::StatusOr<Restored> restored = RestoreBackup(files, options, DrawNewCluster());
  if (!restored.ok()) return restored.status();
  if (*restored != Restored::kNow) {
    if (auto status = format_0::CheckNotOld(files, options.data_dir); !status.ok()) return status;
  }
  if (*restored == Restored::kFromOtherBackup) {
    log.Warn("-restore is ignored: the data directory was restored from another backup at this path",
             {{"backup", options.restore}});
  } else {
    log.Info(*restored == Restored::kNow ? "restored" : "restored earlier: -restore is ignored",
             {{"backup", options.restore}, {"data_dir", options.data_dir}});
  }
  const absl::Status receipt = WriteRestoreReceipt(files, options);
  if (options.initial_cluster_state != InitialClusterState::kExisting) {
    log.Warn("remove -restore or add -initial-cluster-state=existing, or a lost disk may bring this backup back",
             {{"receipt", receipt.ToString()}});
  }
  return absl::OkStatus();
}

std::string DashboardUrl(const Options& options) {
  Address address = HttpListenAddress(options);
  if (IsWildcardHost(address.host)) address.host = "localhost";
  return absl::StrCat(options.http_tls.configured() ? "https://" : "http://", ToString(address), "/");
}

// Prints `error`, unless it is OK, and the commands that remedy it. Returns the exit status for `error`.
int ExplainExit(const Logger& log, const Options& options, const absl::Status& error, const std::string& remedy) {
  // A log collector expects nothing but JSON.
  const bool is_json = options.log_format == LogFormat::kJson;
  if (is_json && !error.ok()) log.Error("cannot start", {{"reason", std::string(error.message())}});
  if (is_json && !remedy.empty()) log.Error("remedy", {{"text", remedy}});
  log.Flush(kLogFlushTimeout);
  if (!is_json && !error.ok()) Fail(error);
  if (!is_json) std::fputs(AsError(remedy).c_str(), stderr);
  return ExitStatusFor(error);
}

int Serve(const Options& options) {
  const sigset_t blocked = BlockSignals();
  const LogFormat format = options.log_format.value_or(isatty(STDERR_FILENO) ? LogFormat::kConsole : LogFormat::kText);
  const Logger log(options.id, options.log_level, format);
  Signals signals(blocked, log);
  for (const std::string& warning : options.warnings) log.Warn(warning);
  std::optional<GrpcLogRedirection> grpc_log;
  if (std::getenv("GRPC_VERBOSITY") == nullptr) grpc_log.emplace(GrpcErrorsTo(log));
  const auto files = NewPosixFileSystem();
  // Both steps of the start run on temporary threads to save memory. They allocate and free large buffers. On the main
  // thread, the allocator would keep that memory reserved, although the main thread never needs the memory again.
  if (auto status = std::async(std::launch::async, [&] { return PrepareDataDirectory(*files, options, log); }).get();
      !status.ok()) {
    // Here, DataLoss refers to the source of a restore, and not to the node's own data.
    return ExplainExit(log, options, status, absl::IsDataLoss(status) ? "" : DescribeRemedy(status, options));
  }
  Server server(options, log, [&](const absl::Status& why) {
    ExplainExit(log, options, absl::OkStatus(), DescribeRemedy(why, options));  // the log has the error already
    std::_Exit(ExitStatusFor(why));
  });
  if (auto status = std::async(std::launch::async, [&] { return server.Start(); }).get(); !status.ok())
    return ExplainExit(log, options, status, DescribeRemedy(status, options));
  log.Info("serving", {{"version", Version()},
                       {"http", ToString(HttpListenAddress(options))},
                       {"grpc", ToString(GrpcListenAddress(options))},
                       {"data_dir", options.data_dir},
                       {"peers", std::to_string(options.peers.size())},
                       {"connections", std::to_string(server.max_connections())}});
  if (HttpListenAddress(options) != options.http) {
    log.Info("only this machine can connect, because the cluster is local",
             {{"to_share", "-http-addr=" + ToString(Address{"0.0.0.0", options.http.port})}});
  }
  log.Info("dashboard", {{"url", DashboardUrl(options)}});
  while (signals.Await() == Signals::Request::kReload) server.ReloadCredentials();
  server.Stop();
  log.Info("stopped");
  return 0;
}

int InspectDirectory(const std::string& directory) {
  const auto files = NewPosixFileSystem();
  if (auto status = CheckIsServerDirectory(*files, directory); !status.ok()) return Fail(status);
  if (auto status = offline::CheckNotInterrupted(*files, directory, kServerNames); !status.ok()) return Fail(status);
  const auto report = InspectDataDirectory(*files, directory);
  if (!report.ok()) return Fail(report.status());
  const Inspection inspection = Inspect(*report, directory, format_0::CheckNotOld(*files, directory));
  PrintMessages(stdout, inspection.text);
  return inspection.healthy ? 0 : 1;
}

absl::Status RunRecovery(const RecoverDependencies& dependencies, const Options& options) {
  if (auto status = CheckIsServerDirectory(dependencies.files, options.directory); !status.ok()) return status;
  if (options.new_cluster) return ContinueAlone(dependencies, options, DrawNewCluster());
  if (!options.peers.empty() || !options.http_peers.empty()) return ChangeAddresses(dependencies, options);
  if (auto status = offline::CheckNotInterrupted(dependencies.files, options.directory, kServerNames); !status.ok())
    return status;
  return Recover(dependencies, options.directory, options.id);
}

int RecoverDirectory(const Options& options) {
  const auto files = NewPosixFileSystem();
  const auto print = [](const std::string& text) {
    PrintMessages(stdout, text);
    std::fflush(stdout);
  };
  const auto confirm = [&](const std::string& question) {
    print(question);
    std::string answer;
    return std::getline(std::cin, answer) && answer == "yes";
  };
  const absl::Status status = RunRecovery({*files, print, confirm}, options);
  return status.ok() ? 0 : Fail(status);
}

int PrintNewToken(const Options& options) {
  const NewToken created = MakeToken(options.token_name, options.token_roles, NewUniqueId() + NewUniqueId());
  std::printf("%s\n%s\n", created.token.c_str(), created.line.c_str());
  return 0;
}

int Main(const std::vector<std::string>& arguments) {
  const auto options =
      ParseOptions(arguments, DefaultOptionsFor(UsableMemory()), {.variables = EnvironmentVariables()});
  if (!options.ok()) return Fail(options.status());
  switch (options->action) {
    case Options::Action::kHelp:
      std::fputs(Usage().c_str(), stdout);
      return 0;
    case Options::Action::kVersion:
      std::puts(Version().c_str());
      return 0;
    case Options::Action::kHealthCheck:
      return CheckHealthOf(*options);
    case Options::Action::kInspect:
      return InspectDirectory(options->directory);
    case Options::Action::kRecover:
      return RecoverDirectory(*options);
    case Options::Action::kNewToken:
      return PrintNewToken(*options);
    case Options::Action::kServe:
      break;
  }
  RaiseDescriptorLimit();
  return Serve(*options);
}

}  // namespace
}  // namespace raftly

int main(int argc, char** argv) {
  std::set_terminate(raftly::TerminateHandler);
  // Debian's Abseil otherwise records a stack trace whenever gRPC takes a lock.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  return raftly::Main(std::vector<std::string>(argv + 1, argv + argc));
}
