// Tests that the server notices changes of its certificate and token files, and knows which certificates it needs.
#include "server/app/config/credentials.h"

#include <gmock/gmock.h>

#include <chrono>
#include <future>
#include <string>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/net/node_certificate.h"
#include "tests/support/certificates.h"
#include "tests/support/process.h"

namespace raftly {
namespace {

// A node reads its files before it recovers its log, and watches them only afterwards. That can take minutes.
TEST(Credentials, AFileThatChangesWhileTheNodeStartsIsReloaded) {
  const test::TemporaryDirectory directory;
  const auto token = [](const std::string& name, char digit) {
    return R"({"name":")" + name + R"(","role":"read","sha256":")" + std::string(64, digit) + "\"}";
  };
  Options options;
  options.tokens.path = directory.path() + "/tokens.json";
  test::WriteFile(options.tokens.path, "[" + token("kept", '1') + "," + token("revoked", '2') + "]");
  const Logger log("node1", LogLevel::kError);
  std::promise<size_t> reloaded_tokens;
  Credentials credentials(options, log);
  ASSERT_TRUE(credentials.status().ok()) << credentials.status();

  test::WriteFile(options.tokens.path, "[" + token("kept", '1') + "]");
  credentials.Watch([&](const std::shared_ptr<const TokenTable>& table) { reloaded_tokens.set_value(table->size()); });

  std::future<size_t> count = reloaded_tokens.get_future();
  ASSERT_EQ(count.wait_for(std::chrono::seconds(60)), std::future_status::ready);
  EXPECT_EQ(count.get(), 1u);
}

class CertificatesInUse : public ::testing::Test {
 protected:
  static constexpr long kDay = 24 * 3600;

  // Loads a certificate of `signer` that is valid for 100 days, followed by `intermediates`, for peers, and also for
  // HTTPS if `http` is set. Returns the reports as "flag authority days", or the error.
  std::vector<std::string> Describe(const test::Authority& signer, const std::string& intermediates,
                                    const std::string& trusted, bool http = false) const {
    const test::Signed node = signer.Sign({.names = "URI:raftly:node1", .valid_until = 100 * kDay});
    const auto file = [&](const TlsFile& flag, const std::string& text) {
      test::WriteFile(directory_.path() + "/" + flag.flag, text);
      return TlsFile{flag.flag, directory_.path() + "/" + flag.flag};
    };
    Options options;
    options.id = "node1";
    options.tls = {file({"tls-cert"}, node.certificate + intermediates), file({"tls-key"}, node.key),
                   file({"tls-ca"}, trusted)};
    if (http) options.http_tls = {file({"http-tls-cert"}, node.certificate + intermediates), options.tls.key};
    const Logger log("node1", LogLevel::kError);
    const Credentials credentials(options, log);
    if (!credentials.status().ok()) return {credentials.status().ToString()};
    std::vector<std::string> lines;
    for (const CertificateReport& one : credentials.DescribeCertificates(WallClockMs())) {
      const int64_t days = (one.expires_in_ms / 1000 + kDay / 2) / kDay;
      lines.push_back(absl::StrCat(one.flag, " ", one.authority, " ", days, one.untrusted ? " untrusted" : ""));
    }
    return lines;
  }

  const test::TemporaryDirectory directory_;
  const test::Authority root_{"root", 3000 * kDay};
  const test::Authority old_{"old", 5 * kDay};
  const test::Authority intermediate_{"intermediate", 5 * kDay, &root_};
};

TEST_F(CertificatesInUse, OnlyTheAuthorityThatHasSignedCounts) {
  const std::string both = old_.certificate() + root_.certificate();
  EXPECT_THAT(Describe(old_, "", both), ::testing::ElementsAre("tls-cert  100", "tls-ca CN=old 5"));
  EXPECT_THAT(Describe(root_, "", both), ::testing::ElementsAre("tls-cert  100", "tls-ca CN=root 3000"));
}

TEST_F(CertificatesInUse, SuccessorWithTheSameNameCountsOnlyIfItHasTheSameKey) {
  const test::Authority other_key("old", 3000 * kDay);
  EXPECT_THAT(Describe(old_, "", other_key.certificate() + old_.certificate()), ::testing::Contains("tls-ca CN=old 5"));
  EXPECT_THAT(Describe(old_, "", old_.certificate() + old_.Renew(900 * kDay)),
              ::testing::ElementsAre("tls-cert  100", "tls-ca CN=old 900"));
}

TEST_F(CertificatesInUse, IntermediateIsFoundInEitherFileForPeersAndForHttps) {
  EXPECT_THAT(Describe(intermediate_, "", intermediate_.certificate() + root_.certificate()),
              ::testing::ElementsAre("tls-cert  100", "tls-ca CN=intermediate 5", "tls-ca CN=root 3000"));
  EXPECT_THAT(Describe(intermediate_, intermediate_.certificate(), root_.certificate(), /*http=*/true),
              ::testing::ElementsAre("tls-cert  100", "tls-cert CN=intermediate 5", "tls-ca CN=root 3000",
                                     "http-tls-cert  100", "http-tls-cert CN=intermediate 5", "tls-ca CN=root 3000"));
}

TEST_F(CertificatesInUse, CertificateOfAnUnlistedAuthorityIsRefused) {
  EXPECT_THAT(Describe(old_, "", root_.certificate()), ::testing::ElementsAre(::testing::HasSubstr("does not trust")));
}

TEST(OwnCertificate, EveryAuthorityInTheChainMustPermitTheUse) {
  const test::TemporaryDirectory directory;
  const TlsFiles files{
      {"cert", directory.path() + "/cert"}, {"key", directory.path() + "/key"}, {"ca", directory.path() + "/ca"}};
  const test::Authority root("root");
  test::WriteFile(files.ca_certificates.path, root.certificate());
  for (const std::string usage : {"serverAuth,clientAuth", "serverAuth", "clientAuth"}) {
    SCOPED_TRACE(usage);
    const test::Authority intermediate("intermediate", 7200, &root, usage);
    const test::Signed own = intermediate.Sign({.names = "URI:raftly:a,DNS:a"});
    test::WriteFile(files.certificate.path, own.certificate + intermediate.certificate());
    test::WriteFile(files.key.path, own.key);
    EXPECT_EQ(ReadTlsFilesOfNode(files, "a").ok(), usage == "serverAuth,clientAuth");
    EXPECT_EQ(ReadHttpsFilesOfNode(files, "a", root.certificate()).ok(), usage != "clientAuth");
    EXPECT_EQ(ReadHttpsFilesOfNode(files, "a", /*authorities=*/"").ok(), usage != "clientAuth");
  }
}

}  // namespace
}  // namespace raftly
