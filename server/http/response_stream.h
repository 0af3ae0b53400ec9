// A response of unknown length, such as a stream of events. The connection pulls the next chunk once the previous one
// has been sent. Pulling never blocks, so a stream needs no thread of its own.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "raftly/time.h"
#include "server/http/http_handler.h"

namespace raftly {

// Produces the body of a streamed response. Used by one thread at a time. The connection releases this object once the
// body has ended or the client has disconnected.
class ResponseStream {
 public:
  enum class ReadResult {
    kData,     // Next produced a chunk, which may be empty; call Next again for more
    kPending,  // no data yet; call Next again after ResponseSink::Wake or at next_wakeup()
    kEnd,      // the body is complete
    kFailed,   // the body cannot be completed; the client sees an interrupted response
  };

  virtual ~ResponseStream() = default;
  // Called once, before Next. Keep `sink` to announce new data later with `sink->Wake()`.
  virtual void Begin(std::weak_ptr<ResponseSink> sink) = 0;
  // Writes the next chunk of the body to `out`. The caller passes an empty string. Must not block.
  virtual ReadResult Next(std::string& out) = 0;
  // The steady-clock time at which to call Next again after kPending, even if nothing wakes the stream. The call may
  // come about a second late.
  virtual Time next_wakeup() const { return Time::max(); }
  // Whether to end the stream when the client closes its sending side (TCP half-close). To the server, a disconnect
  // looks the same. So an endless stream should return true, or it could stay open after its client has left.
  virtual bool ends_on_half_close() const { return true; }
  // An estimate of the memory that this stream holds while it is open. It must not change.
  virtual size_t held_bytes() const { return 0; }
  // Whether the stream holds a finished chunk whose memory is not included in held_bytes(). If so, the server calls
  // Next even at its memory limit, where it normally pauses streams. Taking the chunk lets the server count its memory,
  // and disconnect a client that does not read it.
  virtual bool has_uncounted_chunk() const { return false; }
};

inline constexpr size_t kMaxReadAheadBytes = size_t{1} << 20;

// Returns a stream that gets its chunks from `read`. `read` may block, because it runs on a worker thread while the
// previous chunk is being sent. It returns at most kMaxReadAheadBytes, and an empty string at the end. The stream fails
// if `read` returns an error, or if the worker queue is full.
std::shared_ptr<ResponseStream> ReadAhead(std::function<absl::StatusOr<std::string>()> read);

}  // namespace raftly
