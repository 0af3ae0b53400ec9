#include "server/http/http_handler.h"

#include <future>

namespace raftly {
namespace {

// Lets a caller inside this process wait for a handler's response. The response is built on the waiting thread.
class BlockingSink : public ResponseSink {
 public:
  void Respond(ResponseFactory make_response) override { answer_.set_value(std::move(make_response)); }
  void RespondFromWorker(ResponseFactory make_response) override { answer_.set_value(std::move(make_response)); }
  void Wake() override {}
  bool SubmitBlocking(Task task) override {
    task();
    return true;
  }
  void SubmitBackground(Task task) override { task(); }

  HttpResponse Await() { return answer_.get_future().get()(); }

 private:
  std::promise<ResponseFactory> answer_;
};

thread_local std::shared_ptr<const Caller> current_caller;

}  // namespace

void HttpResponder::Encode(size_t bytes, ResponseFactory make_response) {
  if (bytes <= kMaxInlineBytes) return (*this)(std::move(make_response));
  ContinueInBackground([make = std::move(make_response)](HttpResponder reply) mutable { reply(make()); });
}

void HttpResponder::ContinueInBackground(Continuation rest) {
  const auto sink = std::move(sink_);
  sink->SubmitBackground([sink, run = std::move(rest)]() mutable { run(HttpResponder(sink)); });
}

void HttpResponder::ContinueOnWorker(Continuation rest) {
  const auto sink = std::move(sink_);
  if (sink->SubmitBlocking([sink, run = std::move(rest)]() mutable { run(HttpResponder(sink)); })) return;
  sink->Respond([] { return ErrorResponse(503, "too many requests"); });
}

void HttpResponder::ContinueWithMemory(size_t bytes, Continuation rest) {
  const auto sink = std::move(sink_);
  sink->AwaitMemory(bytes, [sink, run = std::move(rest)]() mutable { run(HttpResponder(sink)); });
}

std::shared_ptr<const Caller> CurrentCaller() { return current_caller; }

HttpHandler NonBlocking(SyncHttpHandler function) {
  return
      [function = std::move(function)](const HttpRequest& request, HttpResponder reply) { reply(function(request)); };
}

HttpHandler Blocking(SyncHttpHandler function) {
  return [function = std::move(function)](const HttpRequest& request, HttpResponder reply) {
    reply.RunOnWorker([&function, &request] {
      current_caller = request.caller;
      HttpResponse response = function(request);
      current_caller = nullptr;
      return response;
    });
  };
}

HttpResponse Await(const HttpHandler& handler, const HttpRequest& request) {
  const auto caller = std::make_shared<BlockingSink>();
  handler(request, HttpResponder(caller));
  return caller->Await();
}

}  // namespace raftly
