// Creates certificates in memory for tests: a certificate authority and the certificates that it signs.
//
//   const Authority authority("test");
//   const Signed node = authority.Sign({.names = "DNS:node1,IP:127.0.0.1"});
#pragma once

#include <memory>
#include <string>

namespace raftly::test {

struct Signed {
  std::string certificate;  // in PEM format
  std::string key;          // in PEM format
};

class Authority {
 public:
  struct Options {
    std::string names = {};  // subject alternative names as in openssl.cnf: "DNS:node1,URI:raftly:node1,IP:127.0.0.1"
    std::string common_name = "raftly";
    long valid_from = -3600;  // start of the validity period, in seconds from now
    long valid_until = 3600;
    std::string usage = {};  // extended key usage, such as "serverAuth"; empty permits every use
  };

  // Creates a root authority, or an intermediate one if `parent` is given. `valid_until` is in seconds from now.
  explicit Authority(const std::string& name, long valid_until = 7200, const Authority* parent = nullptr,
                     const std::string& usage = {});
  ~Authority();

  const std::string& certificate() const { return certificate_; }
  // Returns another self-signed certificate for the same name and key.
  std::string Renew(long valid_until) const;
  Signed Sign(const Options& options) const;

 private:
  struct Keys;
  std::unique_ptr<Keys> keys_;
  std::string certificate_;
};

}  // namespace raftly::test
