// The connection of one client. Reads requests and sends the responses, one after the other.
//
// All work happens on the thread of its poller and never blocks. If the client does not accept data yet, the data is
// buffered and sent later. While a request is being answered, the connection does not read the next one.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "server/http/engine/client_socket.h"
#include "server/http/engine/connections.h"
#include "server/http/engine/poller.h"
#include "server/http/engine/request_reader.h"
#include "server/http/engine/response_writer.h"
#include "server/http/engine/worker_pool.h"
#include "server/http/http_application.h"
#include "server/http/http_handler.h"
#include "server/http/response_stream.h"

namespace raftly {

struct HttpServerConfig;

class HttpConnection : public Poller::EventHandler,
                       public ResponseSink,
                       public std::enable_shared_from_this<HttpConnection> {
 public:
  // State shared by all connections of a server.
  struct ServerState {
    const HttpServerConfig& config;
    const HttpApplication& application;
    Connections& connections;
    WorkerPool& pool;
    WorkerPool& background_pool;
  };

  // Set `over_limit` if the server already has its maximum number of connections. Such a connection still serves quick
  // requests, such as health checks. For any other request, the server needs room and may close another connection to
  // get it. If there is no room, it answers 503.
  // `poller` and `shared` must outlive this connection.
  HttpConnection(std::unique_ptr<ClientSocket> socket, bool over_limit, Poller& poller, ServerState& shared);

  int fd() const { return socket_->fd(); }
  // Starts to serve the client. Call it on the poller's thread, after Connections::Add.
  void Begin();
  void OnEvent(bool hung_up) override;

  void Respond(ResponseFactory make_response) override;
  void RespondFromWorker(ResponseFactory make_response) override;
  void Wake() override;
  bool SubmitBlocking(Task task) override;
  void SubmitBackground(Task task) override;

  // Releases the response stream. Requires: the poller has stopped.
  void DropStream() { stream_ = nullptr; }

 private:
  enum class Phase {
    kReading,    // waiting for a request, or receiving it
    kAnswering,  // a handler is processing the request
    kWriting,    // sending the response
    kLingering,  // the final response was sent; further input is discarded until the connection closes
    kRemoved,
  };

  // Reports the connection's state and its memory usage to the table of connections.
  void SetState(Connections::WaitingFor waiting_for, Time since, Time until = Time::max());
  // Returns whether this connection's memory, as last reported by SetState, fits into the server's limit. May close
  // other connections to make room (see Connections::MakeRoom).
  bool FitsIntoMemory(Time stalled_before);
  bool closing() const;

  void AwaitHandshake();
  void OnHandshakeDone();
  void Read();
  // ProcessBytes and OnPartialRequest return whether to continue reading.
  bool ProcessBytes(std::string_view data);
  bool OnPartialRequest(bool body_grew);
  void OnEnd();
  void Dispatch();
  // If one of these three checks fails, it rejects the current request and returns false.
  bool CheckBodySize();
  bool CheckHead();
  bool CheckRequestMemory();
  // Identifies the sender of the current request by its token or, if it has none, by its address.
  std::string ClientName();
  // Counts this connection toward the resource use of the client that sent the current request. That client can change,
  // because a proxy may send requests from several clients over one connection.
  void UpdateClient();

  void OnAnswer(HttpResponse response, bool close_connection);
  // Begins to stream the body of `response`. Returns false if that would exceed the server's memory or stream limit.
  bool AdmitStream(const HttpResponse& response);
  void Reject(HttpError rejection);
  void Send(HttpResponse response, bool close_connection);
  void Write();
  // Fills the send buffer from the streamed response. Returns false if there is nothing to send now.
  bool PullChunk();
  // Sends buffered data. Returns true if all of it was sent.
  bool Flush();
  void NoteUnsent(bool progress);
  void OnSent();
  void Finish();
  void WaitForNextRequest();
  void Remove();
  // Lets the poller serve other connections, then continues reading.
  void Yield();

  const std::unique_ptr<ClientSocket> socket_;
  bool over_limit_;
  Poller& poller_;
  ServerState& shared_;

  // Only the event loop thread uses the following fields. Exception: a request handler on another thread may read
  // `reader_.request()`.
  Phase phase_ = Phase::kReading;
  bool readable_ = false;  // the socket may have more data
  bool hung_up_ = false;   // the client has closed its sending side, or is gone
  RequestReader reader_;
  bool in_handshake_ = false;
  std::shared_ptr<const ClientInfo> client_;  // the client's address and TLS identity; null until the first request
  std::string caller_name_;                   // the sender of the latest request; empty if only its address is known
  bool request_started_ = false;              // part of a request has arrived
  bool head_checked_ = false;                 // the application has accepted the headers of the incomplete request
  Time request_since_ = {};                   // when the first bytes of the incomplete request arrived
  Time request_deadline_ = {};                // when the incomplete request times out, unless more of its body arrives
  std::string pipelined_;                     // bytes received after the request that is being answered
  SendBuffer out_;
  bool chunked_ = false;                    // the streamed response is sent in chunked encoding
  bool blocked_ = false;                    // the socket's send buffer is full
  bool close_after_response_ = false;       // this response is the last one on the connection
  std::shared_ptr<ResponseStream> stream_;  // source of a streamed response; null if nothing is being streamed
  size_t dropped_ = 0;                      // bytes received and discarded after the final response

  std::atomic<bool> woken_{false};
};

}  // namespace raftly
