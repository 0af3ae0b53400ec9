// The interface of request handlers. A handler replies exactly once, immediately or later, from any thread.
//
//   void Ask(const HttpRequest& request, HttpResponder reply) {
//     node.Read([reply = std::move(reply)](Value value) mutable { reply([value] { return ToJson(value); }); });
//   }
//
// The HttpRequest stays valid until the response has been built, so a lambda passed to `reply` may refer to it.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "raft/env/executor.h"
#include "server/http/http_message.h"

namespace raftly {

// Builds a response. The HTTP server calls it on its own threads, so the Raft threads spend no time on formatting.
using ResponseFactory = absl::AnyInvocable<HttpResponse()>;

// The destination of a handler's response: an HTTP connection, or a waiting caller in this process. Thread-safe.
class ResponseSink {
 public:
  virtual ~ResponseSink() = default;
  // Sends the response that `make_response` returns. `make_response` must not block.
  virtual void Respond(ResponseFactory make_response) = 0;
  // Like Respond, but `make_response` may block: it runs on a worker thread.
  virtual void RespondFromWorker(ResponseFactory make_response) = 0;

  // Signals that the response stream has new data, so that the server calls ResponseStream::Next again. May be called
  // at any time, even from within Next.
  virtual void Wake() = 0;
  // Runs `task`, which may block, on a worker thread. Returns false without running it if the queue is full or the
  // server is stopping.
  virtual bool SubmitBlocking(Task task) = 0;
  // Runs `task` on a thread pool of low CPU priority. If the pool cannot accept the task, the calling thread runs it.
  // The task may compute for a long time, but must not wait for the disk or the network.
  virtual void SubmitBackground(Task task) = 0;

  // See HttpResponder::TryReserve and ContinueWithMemory. By default, memory has no limit.
  virtual bool TryReserve(size_t /*bytes*/) { return true; }
  virtual void AwaitMemory(size_t /*bytes*/, Task task) { task(); }
};

// The most data that a handler may parse or encode on the HTTP event loop. More would delay other clients.
inline constexpr size_t kMaxInlineBytes = size_t{16} << 10;

class HttpResponder {
 public:
  explicit HttpResponder(std::shared_ptr<ResponseSink> sink) : sink_(std::move(sink)) {}

  // Sends the response. Reply only once: only one function of a responder may be called.
  void operator()(ResponseFactory make_response) { std::exchange(sink_, nullptr)->Respond(std::move(make_response)); }
  void operator()(HttpResponse response) {
    (*this)([response = std::move(response)]() mutable { return std::move(response); });
  }
  void RunOnWorker(ResponseFactory make_response) {
    std::exchange(sink_, nullptr)->RespondFromWorker(std::move(make_response));
  }
  // Builds and sends a response that carries `bytes` bytes of data. A large response (over kMaxInlineBytes) is built on
  // a low-priority thread, so that it does not delay other requests.
  void Encode(size_t bytes, ResponseFactory make_response);

  // The rest of a request handler, to be run on another thread.
  using Continuation = absl::AnyInvocable<void(HttpResponder reply)>;
  // Runs `rest` on a thread of low priority. `rest` must not wait for the disk or the network.
  void ContinueInBackground(Continuation rest);
  // Runs `rest`, which may block, on a worker thread. Responds with 503 instead if the workers are overloaded.
  void ContinueOnWorker(Continuation rest);

  // Counts `bytes` against the server's memory limit until the response is sent, for data that the handler will hold
  // besides the request. Returns false if there is no room now. Returns true if the request has its memory already.
  bool TryReserve(size_t bytes) { return sink_->TryReserve(bytes); }
  // Waits until `bytes` are reserved, and then runs `rest` on the event loop.
  void ContinueWithMemory(size_t bytes, Continuation rest);

 private:
  std::shared_ptr<ResponseSink> sink_;
};

// Handles a request. Must not block.
using HttpHandler = std::function<void(const HttpRequest& request, HttpResponder reply)>;
// A function that returns the response instead of passing it to a callback.
using SyncHttpHandler = std::function<HttpResponse(const HttpRequest& request)>;

// Creates a handler that runs `function` on the event loop. To avoid stalling other connections, `function` must only
// read in-memory state (no disk or network access) and must return within a millisecond.
HttpHandler NonBlocking(SyncHttpHandler function);
// Converts a function to a handler. The function may block, for example on the disk or on other nodes: it runs on a
// worker thread.
HttpHandler Blocking(SyncHttpHandler function);
// Returns the sender of the request that this thread is handling. Used to contact other nodes on the sender's behalf.
// Works only inside a handler created with Blocking(). Returns null elsewhere, or if the sender is unknown.
std::shared_ptr<const Caller> CurrentCaller();

// Runs the handler and waits for its response. Uses no worker thread: the response is built on the calling thread.
HttpResponse Await(const HttpHandler& handler, const HttpRequest& request);

}  // namespace raftly
