// An HTTP client for fuzz tests, which checks that every response is well formed.
#pragma once

#include <string>
#include <string_view>

#include "server/http/http_message.h"
#include "tests/server/api/fuzz_requests.h"

namespace raftly {

struct FuzzAnswer {
  int status = 0;
  HttpHeaders headers = {};
  std::string body = {};
  std::string error_text = {};  // what is wrong with the response; empty if it is valid
};

// Sends requests and checks the responses. Reuses its connection until the server closes it.
class FuzzClient {
 public:
  explicit FuzzClient(int port) : port_(port) {}
  ~FuzzClient() { Close(); }
  FuzzClient(const FuzzClient&) = delete;
  FuzzClient& operator=(const FuzzClient&) = delete;

  FuzzAnswer HandleLocally(const FuzzRequest& request);
  // Sends `bytes` on a new connection and then half-closes it. Returns an error message if the first response is
  // malformed. Returns "" if the response is valid, or if there is no response.
  std::string SendAndClose(const std::string& bytes) const;

 private:
  void Open();
  void Close();
  FuzzAnswer ReadAnswer(bool has_body) const;

  const int port_;
  int fd_ = -1;
};

}  // namespace raftly
