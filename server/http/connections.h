// Tracks the server's open connections and their timeouts. Closes connections that time out, and evicts idle or slow
// ones when the server runs short of connections or memory.
#pragma once

#include <cstddef>
#include <memory>
#include <unordered_map>

#include "raft/core/time.h"
#include "raft/env/mutex.h"

namespace raftly {

class HttpConnection;

// The open connections, by file descriptor. Thread-safe. A connection must be removed before its descriptor is closed,
// because the system may reuse the number for a new connection.
class Connections {
 public:
  // The event that a connection is waiting for. In kHandshake and kRequest it counts as idle, otherwise as busy.
  enum class WaitingFor {
    // The TLS handshake is in progress. A timeout closes the connection.
    kHandshake,
    // Waiting for the client to send a request or to disconnect. A timeout closes the connection.
    kRequest,
    // Waiting for the application to produce response data. On a timeout the connection stays open, and a streamed
    // response is polled for more data.
    kResponse,
    // Waiting for the client to read more of the response. A timeout disconnects the client.
    kClientRead,
  };

  // Adds a connection. It counts as busy until Set() changes its state. Returns false if the server is stopping.
  bool Add(int fd, std::shared_ptr<HttpConnection> connection);
  void Remove(int fd);
  size_t size() const;
  // Blocks until fewer than `limit` connections are open, or until `deadline` (steady clock).
  void WaitUntilFewerThan(size_t limit, Time deadline) const;

  void Set(int fd, WaitingFor waiting_for, Time since, Time until);
  // Whether the server closed the connection because it timed out or was evicted.
  bool WasClosedByServer(int fd) const;
  // Closes the connection that has been in the given state the longest, provided that its wait began earlier than the
  // given time. Returns whether one was closed.
  bool CloseLongestWaiting(WaitingFor waiting_for, Time before);
  // Closes one connection that became idle earlier than the given time. Prefers those still in their TLS handshake.
  // Returns whether one was closed.
  bool CloseIdle(Time before) {
    return CloseLongestWaiting(WaitingFor::kHandshake, before) || CloseLongestWaiting(WaitingFor::kRequest, before);
  }
  void OnTick(Time now);

  // Makes every connection close after its next response. Idle connections are not closed immediately, because the
  // client may already have sent a request.
  void DisableKeepAlive();
  bool keep_alive_disabled() const;
  // Stops reading requests: idle connections close now, busy ones after their current response.
  void BeginStop();
  bool stopping() const;
  // Blocks until no connection is busy. Returns false if some still are at `deadline` (steady clock).
  bool WaitUntilIdle(Time deadline) const;
  // Shuts down all connections, even those whose request has not been answered.
  void CloseAll();
  // Removes all connections. The event loops that serve them must have stopped.
  void Clear();

 private:
  struct State {
    std::shared_ptr<HttpConnection> connection = {};
    WaitingFor waiting_for = WaitingFor::kResponse;
    Time since = {};
    Time until = Time::max();
    bool closed_by_server = false;

    bool busy() const { return waiting_for != WaitingFor::kRequest && waiting_for != WaitingFor::kHandshake; }
  };

  // Shuts down a connection's socket, which makes its event loop close it. An idle connection is shut down only for
  // reading, so that a request that has just arrived is still answered.
  static void End(int fd, State& state);

  mutable Mutex mutex_;
  mutable CondVar changed_;
  std::unordered_map<int, State> all_ ABSL_GUARDED_BY(mutex_);
  size_t busy_ ABSL_GUARDED_BY(mutex_) = 0;
  bool keep_alive_disabled_ ABSL_GUARDED_BY(mutex_) = false;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace raftly
