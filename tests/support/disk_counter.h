// A counter on disk. Each batch appends a record with a checksum to one file, and Open ignores a torn end.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "base/big_endian.h"
#include "base/checksum.h"
#include "raftly/state_machine.h"

namespace raftly {

class DiskCounter : public DiskStateMachine {
 public:
  absl::StatusOr<Records> Open(std::shared_ptr<Storage> storage) override {
    storage_ = std::move(storage);
    return Replay();
  }
  absl::Status Apply(Batch& batch) override {
    for (Batch::Command& command : batch.commands()) command.result = std::to_string(++count);
    return Append(batch.ChangedRecords());
  }
  absl::Status Sync() override { return storage_->Sync(kFile); }
  absl::StatusOr<Exporter> Save() override {
    return Exporter([all = Encode(records_)](size_t, std::string& out) -> absl::StatusOr<bool> {
      out += all;
      return false;
    });
  }
  absl::StatusOr<Records> Load(const std::string& file) override {
    if (absl::Status status = storage_->Rename(file, kFile); !status.ok()) return status;
    return Replay();
  }

  uint64_t count = 0;

 protected:
  absl::Status Append(const Records& changes) {
    const std::string record = Encode(changes);
    Merge(changes);
    return storage_->Write(kFile, std::exchange(size_, size_ + record.size()), record);
  }

 private:
  static constexpr char kFile[] = "counter";

  // record = size:4  count:8 (key_size:4 key value_size:4 value)*  crc:4
  std::string Encode(const Records& records) const {
    std::string body, record;
    PutBigEndian(body, count);
    for (const auto& [key, value] : records) {
      PutString(body, key);
      PutString(body, value);
    }
    PutString(record, body);
    PutBigEndian(record, Checksum(body));
    return record;
  }
  static std::string_view TakeString(std::string_view& rest) {
    const std::string_view text = rest.substr(4, GetBigEndian<uint32_t>(rest, 0));
    rest.remove_prefix(4 + text.size());
    return text;
  }
  void Merge(const Records& changes) {
    for (const auto& [key, value] : changes) value.empty() ? void(records_.erase(key)) : void(records_[key] = value);
  }

  absl::StatusOr<Records> Replay() {
    const absl::StatusOr<std::string> file = storage_->Read(kFile, 0, uint64_t{1} << 30);
    if (!file.ok() && !absl::IsNotFound(file.status())) return file.status();
    records_.clear();
    count = size_ = 0;
    for (std::string_view rest = file.ok() ? std::string_view(*file) : ""; rest.size() >= 16; rest.remove_prefix(4)) {
      std::string_view body = TakeString(rest);
      if (body.size() < 8 || rest.size() < 4 || GetBigEndian<uint32_t>(rest, 0) != Checksum(body)) break;
      size_ += body.size() + 8;
      count = GetBigEndian<uint64_t>(body, 0);
      for (body.remove_prefix(8); !body.empty();) {
        const std::string key(TakeString(body));
        Merge({{key, std::string(TakeString(body))}});
      }
    }
    // An intact record behind the torn one must not come back later.
    absl::Status status = storage_->Truncate(kFile, size_);
    if (status.ok() && file.ok() && file->size() > size_) status = storage_->Sync(kFile);
    if (!status.ok()) return status;
    return records_;
  }

  std::shared_ptr<Storage> storage_;
  Records records_;
  uint64_t size_ = 0;
};

}  // namespace raftly
