// A server that returns prepared responses in the given order, and records the requests.
//
//   ScriptedServer server({RawResponse(503), RawResponse(200, R"({"value":"7","version":9})")});
//   ... client.Add("k", 7) ...
//   EXPECT_EQ(server.requests()[1].Header("idempotency-key"), ...);
#pragma once

#include <atomic>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "base/mutex.h"

namespace raftly::client {

// Returns the bytes of a response. `headers` contains complete lines, such as "ETag: \"7\"\r\n".
std::string RawResponse(int status, const std::string& body = "", const std::string& headers = "");
// Like RawResponse, but the response does not come from Raftly. A proxy may have produced it.
std::string ForeignResponse(int status, const std::string& body = "", const std::string& headers = "");
// Changes a response so that the connection stays open after it, until the client sends more or disconnects.
std::string KeepOpen(std::string response);
// Returns the bytes of an event stream that ends after `events`.
std::string RawEventStream(const std::string& events);
// A special entry for the list of responses. The server reads the request and then resets the connection.
inline const std::string kReset = "reset";
// A special entry for the list of responses. The server reads the request and stays silent until the client
// disconnects. Append it to the beginning of a response to make the server fall silent after that.
inline const std::string kHang = "hang";

struct ReceivedRequest {
  std::string line;                            // the request line, such as "PUT /keys/k HTTP/1.1"
  std::map<std::string, std::string> headers;  // header names are in lower case
  std::string body;

  std::string Header(const std::string& name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? "" : found->second;
  }
};

class ScriptedServer {
 public:
  // Every connection serves one request. The last response is repeated for all further requests. GET /api/index is not
  // part of the script: it always gets the index 5.
  explicit ScriptedServer(std::vector<std::string> answers);
  ~ScriptedServer();
  ScriptedServer(const ScriptedServer&) = delete;
  ScriptedServer& operator=(const ScriptedServer&) = delete;

  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  std::vector<ReceivedRequest> requests() const;
  // Requires: the last response was one from KeepOpen.
  void SendOnOpenConnection(const std::string& bytes);
  int index_requests() const { return index_requests_; }

 private:
  void Serve();
  void Answer(int connection);

  const std::vector<std::string> answers_;
  int listener_ = -1;
  int port_ = 0;
  mutable Mutex mutex_;
  std::vector<ReceivedRequest> requests_ ABSL_GUARDED_BY(mutex_);
  int connection_ ABSL_GUARDED_BY(mutex_) = -1;  // of the last request
  std::atomic<int> index_requests_ = 0;
  std::thread thread_;
};

// Returns a local address on which no server listens.
std::string UnusedAddress();

}  // namespace raftly::client
