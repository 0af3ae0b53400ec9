// Creates the load generator's requests, for Raftly's API or for etcd's JSON gateway.
#pragma once

#include <cstdint>
#include <random>
#include <string>
#include <string_view>

#include "bench/load/options.h"

namespace raftly::load {

class Requests {
 public:
  explicit Requests(const Options& options);

  struct Next {
    bool get = false;
    std::string bytes;  // the complete HTTP request
  };
  // Creates the next request for the connection with index `connection`. `host` is the value of the Host header. `etag`
  // is the ETag of the connection's last response, which conditional writes send as If-Match.
  Next Make(const std::string& host, size_t connection = 0, const std::string& etag = {});

 private:
  std::string Key(uint64_t number) const;
  std::string Headers(const std::string& etag);

  const Options options_;
  const std::string value_;
  const std::string run_;  // random prefix of the idempotency keys, so that two runs never use the same keys
  std::mt19937_64 random_;
  uint64_t next_ = 0;
  uint64_t writes_ = 0;
};

std::string Base64(std::string_view bytes);

}  // namespace raftly::load
