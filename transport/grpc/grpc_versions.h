// Everything that differs between the versions of gRPC and Protobuf, from 1.51 and 3.21 on.
#pragma once

#include <functional>
#include <memory>
#include <string>

namespace grpc::experimental {
class CertificateProviderInterface;
class TlsChannelCredentialsOptions;
class TlsServerCredentialsOptions;
}  // namespace grpc::experimental

namespace raftly {

// Newer versions wait a minute for the answer to a ping, whatever the keepalive timeout is, unless this channel
// argument is set too. Older ones ignore it.
inline constexpr char kPingTimeoutMsArgument[] = "grpc.http2.ping_timeout_ms";

// In newer versions, a server counts a finished call as open until the call is destroyed. So it may refuse a call
// although the client keeps to the limit on open calls. Setting this argument to 0 prevents that. Older ones ignore it.
inline constexpr char kOverloadProtectionArgument[] = "grpc.http.overload_protection";

using CertificateProvider = std::shared_ptr<grpc::experimental::CertificateProviderInterface>;

// Return options that take our certificate and the trusted authorities from `provider`, and follow its changes.
grpc::experimental::TlsServerCredentialsOptions TlsServerOptions(const CertificateProvider& provider);
grpc::experimental::TlsChannelCredentialsOptions TlsChannelOptions(const CertificateProvider& provider);

// Receives a warning or an error of gRPC or Protobuf, on any thread but one at a time. `source` is a place in their
// code, such as "ssl_transport_security.cc:1495". Anybody who can reach the port can cause any number of them.
using GrpcErrorHandler = std::function<void(const std::string& source, const std::string& message)>;

// While an object of this class exists, the warnings and errors of gRPC and Protobuf go to `handler`, and none of
// their messages go to standard error, except for fatal ones. This affects the whole process, so only a program's main
// function may create one, and only once.
class GrpcLogRedirection {
 public:
  explicit GrpcLogRedirection(GrpcErrorHandler handler);
  ~GrpcLogRedirection();
  GrpcLogRedirection(const GrpcLogRedirection&) = delete;
  GrpcLogRedirection& operator=(const GrpcLogRedirection&) = delete;
};

}  // namespace raftly
