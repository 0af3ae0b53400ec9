#include "server/http/engine/request_reader.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace raftly {
namespace {

// The maximum memory to reserve before a body arrives. A client may announce a large body and never send it.
constexpr size_t kMaxReservedBytes = size_t{1} << 20;
// Maximum length of the line that gives a chunk's size in a chunked body, including any chunk extensions.
constexpr size_t kMaxChunkLineLength = 4096;
// Maximum number of headers per request. A byte limit alone is not enough, because each header has a memory overhead.
constexpr size_t kMaxFields = 1000;

// A proxy may read an open quoted string past the end of the line, and would then see other chunks than we do.
bool QuotesAreClosed(std::string_view extensions) {
  bool is_quoted = false;
  for (size_t i = 0; i < extensions.size(); ++i) {
    if (extensions[i] == '"') is_quoted = !is_quoted;
    if (extensions[i] == '\\' && is_quoted) ++i;
  }
  return !is_quoted;
}

}  // namespace

RequestReader::State RequestReader::Read(std::string_view& data) {
  while (!data.empty() && stage_ < Stage::kComplete) {
    if (stage_ == Stage::kBody) {
      TakeBody(data, Stage::kComplete);
    } else if (stage_ == Stage::kChunk) {
      TakeBody(data, Stage::kChunkEnd);
    } else if (const auto line = TakeLine(data)) {
      OnLine(*line);
    }
  }
  if (stage_ == Stage::kComplete) return State::kComplete;
  if (stage_ == Stage::kRejected) return State::kRejected;
  return begun_ ? State::kPartial : State::kEmpty;
}

void RequestReader::Reset() {
  stage_ = Stage::kRequestLine;
  // Assigning an empty value to a string would keep its memory. std::exchange moves the memory out and frees it.
  std::exchange(head_, {});
  std::exchange(line_, {});
  std::exchange(joined_line_, {});
  field_bytes_ = left_ = 0;
  begun_ = false;
}

bool RequestReader::TakeExpectation() { return std::exchange(head_.expects_continue, false); }

std::optional<std::string_view> RequestReader::TakeLine(std::string_view& data) {
  const size_t feed = data.find('\n');
  const bool whole = feed != std::string_view::npos;
  const std::string_view fragment = data.substr(0, whole ? feed + 1 : data.size());
  data.remove_prefix(fragment.size());
  begun_ = true;
  if (!CheckLength(line_.size() + fragment.size())) return std::nullopt;
  std::string_view line = fragment;
  if (!whole || !line_.empty()) {
    line_ += fragment;
    if (!whole) {
      // If the first character cannot begin an HTTP request, reject it now. Otherwise the server might wait forever for
      // the end of the line.
      if (stage_ == Stage::kRequestLine && line_.front() != '\r' && !IsTokenChar(line_.front())) Fail({});
      return std::nullopt;
    }
    joined_line_ = std::exchange(line_, {});
    line = joined_line_;
  }
  // Lines must end in CRLF. RFC 9112, section 2.2 lets servers accept a bare LF too, but a proxy in front of this
  // server might then split the request into lines differently.
  if (line.size() < 2 || line[line.size() - 2] != '\r') {
    Fail({400, "a line does not end with CR LF"});
    return std::nullopt;
  }
  return line.substr(0, line.size() - 2);
}

bool RequestReader::CheckLength(size_t line_bytes) {
  switch (stage_) {
    case Stage::kRequestLine:
      if (line_bytes > limits_.line_bytes) Fail({414, "the request line is too long"});
      break;
    case Stage::kFields:
    case Stage::kTrailer:
      if (field_bytes_ + line_bytes > limits_.head_bytes) Fail({431, "the headers are too large"});
      break;
    default:
      if (line_bytes > kMaxChunkLineLength) Fail({400, "the line with a chunk's size is too long"});
  }
  return stage_ != Stage::kRejected;
}

void RequestReader::OnLine(std::string_view line) {
  switch (stage_) {
    case Stage::kRequestLine:
      // RFC 9112, section 2.2: ignore empty lines before a request, because old clients send one after a body.
      if (line.empty()) {
        begun_ = false;
        return;
      }
      if (Check(ParseRequestLine(line, head_))) stage_ = Stage::kFields;
      return;
    case Stage::kFields:
      if (line.empty()) return EndHead();
      field_bytes_ += line.size();
      if (head_.request.headers.size() >= kMaxFields) return Fail({431, "too many headers"});
      Check(ParseFieldLine(line, head_.request.headers));
      return;
    case Stage::kChunkSize:
      return OnChunkSize(line);
    case Stage::kChunkEnd:
      if (!line.empty()) return Fail({400, "a chunk is longer than its announced size"});
      stage_ = Stage::kChunkSize;
      return;
    default: {  // trailer fields after a chunked body are validated, then discarded
      HttpHeaders dropped;
      field_bytes_ += line.size();
      if (line.empty()) {
        stage_ = Stage::kComplete;
      } else {
        Check(ParseFieldLine(line, dropped));
      }
    }
  }
}

void RequestReader::EndHead() {
  if (!Check(ValidateHeaders(head_, limits_.body_bytes))) return;
  left_ = head_.length;
  head_.request.body.reserve(std::min(left_, kMaxReservedBytes));
  stage_ = head_.chunked ? Stage::kChunkSize : left_ > 0 ? Stage::kBody : Stage::kComplete;
}

void RequestReader::OnChunkSize(std::string_view line) {
  const char* const end = line.data() + line.size();
  size_t size = 0;
  const auto [stop, error] = std::from_chars(line.data(), end, size, 16);
  const std::string_view rest(stop, static_cast<size_t>(end - stop));
  const size_t extension = rest.find_first_not_of(" \t");
  const bool well_formed = extension == std::string_view::npos
                               ? rest.empty()
                               : rest[extension] == ';' && IsFieldText(rest) && QuotesAreClosed(rest);
  if (error == std::errc::result_out_of_range) return Fail({413, "the body is too large"});
  if (error != std::errc() || !well_formed) return Fail({400, "malformed chunk"});
  if (size > limits_.body_bytes - head_.request.body.size()) return Fail({413, "the body is too large"});
  left_ = size;
  field_bytes_ = 0;
  stage_ = size > 0 ? Stage::kChunk : Stage::kTrailer;
}

void RequestReader::TakeBody(std::string_view& data, Stage then) {
  const size_t taken = std::min(left_, data.size());
  head_.request.body.append(data.data(), taken);
  data.remove_prefix(taken);
  left_ -= taken;
  if (left_ == 0) stage_ = then;
}

bool RequestReader::Check(const std::optional<HttpError>& rejection) {
  if (rejection) Fail(*rejection);
  return !rejection;
}

void RequestReader::Fail(HttpError rejection) {
  rejection_ = rejection;
  stage_ = Stage::kRejected;
}

}  // namespace raftly
