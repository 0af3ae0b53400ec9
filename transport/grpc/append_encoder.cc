#include "transport/grpc/append_encoder.h"

#include <google/protobuf/io/coded_stream.h>

#include <string>
#include <string_view>
#include <utility>

#include "base/checksum.h"
#include "transport/grpc/tsan_annotations.h"
#include "transport/grpc/wire.h"

namespace raftly {
namespace {

// The wire types of https://protobuf.dev/programming-guides/encoding/. They are the lowest three bits of a tag.
enum class WireType : uint8_t { kVarint = 0, kLengthDelimited = 2 };

// Commands of at least this size are passed to gRPC without a copy.
constexpr size_t kLarge = size_t{4} << 10;

class Writer {
 public:
  void Number(int field, uint64_t value) {
    if (value == 0) return;  // proto3 omits default values
    Tag(field, WireType::kVarint);
    Varint(value);
  }
  void Length(int field, size_t bytes) {
    Tag(field, WireType::kLengthDelimited);
    Varint(bytes);
  }
  void Append(std::string_view bytes) { out_.append(bytes); }
  size_t size() const { return out_.size(); }
  std::string Take() { return std::exchange(out_, {}); }

 private:
  void Tag(int field, WireType type) { Varint(static_cast<uint64_t>(field) << 3 | static_cast<uint64_t>(type)); }
  void Varint(uint64_t value) {
    for (; value >= 0x80; value >>= 7) out_.push_back(static_cast<char>(value | 0x80));
    out_.push_back(static_cast<char>(value));
  }

  std::string out_;
};

size_t VarintBytes(uint64_t value) { return google::protobuf::io::CodedOutputStream::VarintSize64(value); }

// Returns the encoded size of an integer field of LogEntry: a one-byte tag plus the value. Protobuf omits a value of 0.
size_t NumberBytes(uint64_t value) { return value == 0 ? 0 : 1 + VarintBytes(value); }
size_t DataBytes(size_t bytes) { return bytes == 0 ? 0 : 1 + VarintBytes(bytes) + bytes; }

// Returns a gRPC slice that refers to `bytes` without copying them. The slice keeps them alive.
grpc::Slice Share(const Bytes& bytes) {
  auto* const owner = new Bytes(bytes);
  AnnotateHappensBefore(owner);  // another thread may free the slice
  return grpc::Slice(
      const_cast<char*>(bytes.view().data()), bytes.size(),
      [](void* released) {
        AnnotateHappensAfter(released);
        delete static_cast<Bytes*>(released);
      },
      owner);
}

EncodedEntries EncodeAll(const Entries& entries, bool with_checksum) {
  EncodedEntries encoded;
  Writer writer;
  const auto add = [&](const Bytes& bytes) {
    encoded.slices.push_back(Share(bytes));
    encoded.bytes += bytes.size();
    if (with_checksum) encoded.checksum = Checksum(bytes.view(), encoded.checksum);
  };
  const auto flush = [&] {
    if (writer.size() > 0) add(Bytes(writer.Take()));
  };
  for (const Entry& entry : entries) {
    const auto type = static_cast<uint64_t>(static_cast<int64_t>(entry.type));  // an int32 is sign-extended on the wire
    const size_t size = NumberBytes(entry.index.value) + NumberBytes(entry.term.value) + DataBytes(entry.data.size()) +
                        NumberBytes(type);
    writer.Length(pb::AppendEntriesRequest::kEntriesFieldNumber, size);
    writer.Number(pb::LogEntry::kIndexFieldNumber, entry.index.value);
    writer.Number(pb::LogEntry::kTermFieldNumber, entry.term.value);
    writer.Number(pb::LogEntry::kTypeFieldNumber, type);
    if (entry.data.empty()) continue;
    writer.Length(pb::LogEntry::kDataFieldNumber, entry.data.size());
    if (entry.data.size() < kLarge) {
      writer.Append(entry.data.view());
    } else {
      flush();
      add(entry.data);
    }
  }
  flush();
  return encoded;
}

}  // namespace

EncodedEntries EntryEncoder::Encode(const Entries& entries) {
  if (entries.empty()) return {};
  const LogPosition first = entries.front().position(), last = entries.back().position();
  {
    MutexLock lock(mutex_);
    if (first_ == first && last_ == last) return encoded_;
  }
  EncodedEntries encoded = EncodeAll(entries, with_checksums_);
  MutexLock lock(mutex_);
  first_ = first;
  last_ = last;
  encoded_ = encoded;
  return encoded;
}

grpc::ByteBuffer EncodeReplicate(uint64_t number, const AppendRequest& request, const EncodedEntries& entries,
                                 bool alone) {
  const std::string rest = EncodeWithoutEntries(request).SerializeAsString();
  Writer head;
  head.Number(pb::ReplicateRequest::kNumberFieldNumber, number);
  head.Number(pb::ReplicateRequest::kAloneFieldNumber, alone && !request.entries.empty());
  head.Length(pb::ReplicateRequest::kAppendFieldNumber, rest.size() + entries.bytes);
  head.Append(rest);
  std::vector<grpc::Slice> slices;
  slices.reserve(1 + entries.slices.size());
  slices.emplace_back(head.Take());
  slices.insert(slices.end(), entries.slices.begin(), entries.slices.end());
  return grpc::ByteBuffer(slices.data(), slices.size());
}

}  // namespace raftly
