// Ends a request at a deadline or on a stop request, whether it is connecting, sending or receiving. httplib's timeouts
// apply to each read and write separately, and its stop() waits until the connection is established.
//
//   auto result = Cutoff(client, deadline, stop).Check(client.Get("/status"));
#pragma once

#include <functional>
#include <optional>
#include <stop_token>

#include "server/client/endpoints.h"
#include "server/client/fork.h"

namespace httplib {
class Result;
}  // namespace httplib

namespace raftly::client {

// One thread serves all deadlines of the process, and ends when none is left.
class Cutoff {
 public:
  // `client` must outlive this object.
  Cutoff(httplib::Client& client, Clock::time_point deadline, const std::stop_token& stop);
  ~Cutoff();

  // From now on, only a stop request ends the request.
  void RemoveDeadline();
  // Returns `result`, or an error that says "too late" if the request was cut off. Without a Content-Length, httplib
  // would take the cut for the end of the response.
  httplib::Result Check(httplib::Result result) const;

 private:
  static void CutOverdueRequests();
  void Attach(int socket);
  void SetDeadline(Clock::time_point deadline);

  httplib::Client& client_;
  const Origin origin_;
  const std::stop_token stop_;
  // ForkSafeMutex() guards these three fields.
  int socket_ = -1;  // a duplicate, because httplib may close its descriptor, and another thread may get that number
  Clock::time_point deadline_;
  bool has_cut_ = false;
  std::optional<std::stop_callback<std::function<void()>>> on_stop_;
};

}  // namespace raftly::client
