#include "server/app/health_check.h"

#include <httplib.h>

#include <chrono>

#include "absl/strings/str_cat.h"
#include "base/secrets.h"
#include "server/http/client/connect_error.h"
#include "server/http/client/http_client.h"
#include "server/http/client/httplib_versions.h"
#include "server/http/server_url.h"

namespace raftly {
namespace {

constexpr int kTimeoutSeconds = 2;

}  // namespace

absl::Status CheckHealth(const std::string& url, const TlsFile& ca_certificates) {
  const std::string shown = WithoutSecrets(url);
  const auto where = ParseServerUrl(url);
  if (!where.ok()) {
    return absl::InvalidArgumentError(absl::StrCat("flag -health-check: \"", shown, "\": want http://host:port/path"));
  }
  const auto trust = ReadTlsFiles({.ca_certificates = ca_certificates});
  if (!trust.ok()) return trust.status();
  const auto created = NewHttpClient(where->address, where->secure ? &*trust : nullptr);
  if (!created.ok()) return created.status();
  httplib::Client& client = **created;
  client.set_connection_timeout(kTimeoutSeconds);
  client.set_read_timeout(kTimeoutSeconds);
  SendPathsAsTheyAre(client);
  const auto result = client.Get(where->path);
  if (!result) {
    if (const char* tls = TlsErrorMessage(result.error()))
      return absl::UnavailableError(absl::StrCat(shown, ": ", tls));
    const bool connected = result.error() == httplib::Error::Read || result.error() == httplib::Error::Write;
    const std::chrono::seconds timeout(kTimeoutSeconds);
    return absl::UnavailableError(
        absl::StrCat(shown, ": ", connected ? "no response in time" : DescribeConnectError(where->address, timeout)));
  }
  if (!ComesFromRaftly(*result)) {
    return absl::UnavailableError(absl::StrCat(shown, ": ", DescribeForeignResponse(result->status)));
  }
  if (result->status != 200) return absl::UnavailableError(absl::StrCat(shown, ": status ", result->status));
  return absl::OkStatus();
}

}  // namespace raftly
