// Parses HTTP/1.1 responses: finds the end of each, and reads the status and ETag. Skips the bodies.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace raftly::load {

class ResponseParser {
 public:
  enum class State { kMore, kDone, kBroken };

  // Parses the current response, and removes its bytes from the front of `data`. After kDone, the next call parses the
  // next response.
  State Feed(std::string_view& data);

  const std::string& etag() const { return etag_; }  // ETag of the last complete response, if it had one
  int status() const { return status_; }             // status of the last complete response
  bool closes() const { return closes_; }            // whether the server closes the connection after this response

 private:
  enum class Stage { kHead, kBody, kChunkSize, kChunk, kTrailer };

  bool TakeLine(std::string_view& data);
  State Head(std::string_view& data);
  State Body(std::string_view& data);
  State ChunkSize();
  State Done();

  Stage stage_ = Stage::kHead;
  std::string line_;
  bool line_taken_ = false;
  int status_ = 0;
  std::string etag_;
  std::string next_etag_;
  int next_status_ = 0;
  bool chunked_ = false;
  bool closes_ = false;
  bool next_closes_ = false;
  size_t left_ = 0;  // remaining bytes of the body, or of the current chunk including its line end
};

}  // namespace raftly::load
