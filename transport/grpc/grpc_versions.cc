#include "transport/grpc/grpc_versions.h"

#include <google/protobuf/stubs/common.h>
#include <grpcpp/security/tls_credentials_options.h>
#include <grpcpp/version_info.h>

#include <string_view>
#include <utility>

#include "base/mutex.h"

#define RAFTLY_GRPC_LOGS_WITH_ABSEIL (GRPC_CPP_VERSION_MAJOR > 1 || GRPC_CPP_VERSION_MINOR >= 65)
#define RAFTLY_PROTOBUF_LOGS_WITH_ABSEIL (GOOGLE_PROTOBUF_VERSION >= 4022000)

#if !RAFTLY_GRPC_LOGS_WITH_ABSEIL
#include <grpc/support/log.h>
#endif
#if !RAFTLY_PROTOBUF_LOGS_WITH_ABSEIL
#include <google/protobuf/stubs/logging.h>
#endif
#if RAFTLY_GRPC_LOGS_WITH_ABSEIL || RAFTLY_PROTOBUF_LOGS_WITH_ABSEIL
#include "absl/log/globals.h"
#include "absl/log/initialize.h"
#include "absl/log/log_sink.h"
#include "absl/log/log_sink_registry.h"
#endif

namespace raftly {
namespace {

// ---- Certificates --------------------------------------------------------------------------------------------------

template <class Options>
Options WatchingCertificates(Options options, const CertificateProvider& provider) {
  if constexpr (requires { options.set_root_certificate_provider(provider); }) {
    options.set_root_certificate_provider(provider);
    options.set_identity_certificate_provider(provider);
  } else {
    options.set_certificate_provider(provider);
    options.watch_root_certs();
    options.watch_identity_key_cert_pairs();
  }
  return options;
}

template <class Options>
Options NewServerOptions(const CertificateProvider& provider) {
  if constexpr (requires { Options::Create(provider); }) {
    return Options::Create(provider).value();
  } else {
    return Options(provider);
  }
}

// ---- Logging -------------------------------------------------------------------------------------------------------

struct Redirection {
  Mutex mutex;
  GrpcErrorHandler handler ABSL_GUARDED_BY(mutex);
};

// Never destroyed, because gRPC's threads may log while the process exits.
Redirection& TheRedirection() {
  static auto* const redirection = new Redirection;
  return *redirection;
}

void SetErrorHandler(GrpcErrorHandler handler) {
  Redirection& redirection = TheRedirection();
  MutexLock lock(redirection.mutex);
  redirection.handler = std::move(handler);
}

void ReportLibraryError(std::string_view file, int line, const std::string& message) {
  const std::string source = std::string(file.substr(file.rfind('/') + 1)) + ":" + std::to_string(line);
  Redirection& redirection = TheRedirection();
  MutexLock lock(redirection.mutex);
  if (redirection.handler) redirection.handler(source, message);
}

#if RAFTLY_GRPC_LOGS_WITH_ABSEIL || RAFTLY_PROTOBUF_LOGS_WITH_ABSEIL
class ErrorSink : public absl::LogSink {
  void Send(const absl::LogEntry& entry) override {
    if (entry.log_severity() < absl::LogSeverity::kWarning) return;
    ReportLibraryError(std::string(entry.source_basename()), entry.source_line(), std::string(entry.text_message()));
  }
};
#endif

}  // namespace

grpc::experimental::TlsServerCredentialsOptions TlsServerOptions(const CertificateProvider& provider) {
  return WatchingCertificates(NewServerOptions<grpc::experimental::TlsServerCredentialsOptions>(provider), provider);
}

grpc::experimental::TlsChannelCredentialsOptions TlsChannelOptions(const CertificateProvider& provider) {
  return WatchingCertificates(grpc::experimental::TlsChannelCredentialsOptions(), provider);
}

GrpcLogRedirection::GrpcLogRedirection(GrpcErrorHandler handler) {
  SetErrorHandler(std::move(handler));
#if RAFTLY_GRPC_LOGS_WITH_ABSEIL || RAFTLY_PROTOBUF_LOGS_WITH_ABSEIL
  static ErrorSink* const sink = new ErrorSink;
  absl::InitializeLog();
  absl::SetStderrThreshold(absl::LogSeverityAtLeast::kFatal);
  absl::AddLogSink(sink);
#endif
#if !RAFTLY_GRPC_LOGS_WITH_ABSEIL
  gpr_set_log_function([](gpr_log_func_args* entry) {
    if (entry->severity == GPR_LOG_SEVERITY_ERROR) ReportLibraryError(entry->file, entry->line, entry->message);
  });
#endif
#if !RAFTLY_PROTOBUF_LOGS_WITH_ABSEIL
  google::protobuf::SetLogHandler(
      [](google::protobuf::LogLevel level, const char* file, int line, const std::string& message) {
        if (level >= google::protobuf::LOGLEVEL_WARNING) ReportLibraryError(file, line, message);
      });
#endif
}

GrpcLogRedirection::~GrpcLogRedirection() { SetErrorHandler(nullptr); }

}  // namespace raftly
