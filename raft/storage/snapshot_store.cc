#include "raft/storage/snapshot_store.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace raftly {
namespace {

constexpr std::string_view kPrefix = "snapshot-";
constexpr std::string_view kSuffix = ".snap";
constexpr std::string_view kTemporarySuffix = ".tmp";
constexpr std::string_view kQuarantineSuffix = ".damaged";
constexpr size_t kDigits = 20;

// While this node writes its own snapshot, it syncs the file after every kSyncEvery bytes. One large sync at the end
// would keep the disk busy and delay writes to the Raft log.
constexpr uint64_t kSyncEvery = uint64_t{1} << 20;
// A snapshot from a peer is synced only when it is complete. To keep that sync short, the kernel is asked to start
// writing to disk each time this many bytes have arrived.
constexpr uint64_t kBeginSyncEvery = uint64_t{8} << 20;
constexpr uint64_t kReadChunkBytes = uint64_t{1} << 20;

constexpr uint64_t kHeaderBytes = kSnapshotMagic.size() + kMaxSnapshotFieldBytes + 8;

std::optional<Index> IndexOf(std::string_view name) {
  if (name.size() != kPrefix.size() + kDigits + kSuffix.size()) return std::nullopt;
  if (!name.starts_with(kPrefix) || !name.ends_with(kSuffix)) return std::nullopt;
  const char* const digits = name.data() + kPrefix.size();
  uint64_t index = 0;
  const auto [end, error] = std::from_chars(digits, digits + kDigits, index);
  if (error != std::errc() || end != digits + kDigits || index == 0) return std::nullopt;
  return Index{index};
}

// Writes to a file that may become the reserve again. On a full disk, the file keeps its space, which the log would
// otherwise take. After any other error it is emptied, because an unreadable block would fail every later snapshot too.
absl::Status WriteOrRelease(File& file, uint64_t offset, std::string_view data) {
  // Only Reserve() tells a full disk from a broken one.
  absl::Status status = file.Reserve(offset, offset + data.size());
  if (status.ok()) status = file.WriteAt(offset, data);
  if (!status.ok() && !absl::IsResourceExhausted(status)) file.Truncate(0).IgnoreError();
  return status;
}

}  // namespace

uint64_t FreeMargin(const SpaceInfo& disk, uint64_t min_margin) {
  return std::max(min_margin, std::min(disk.total_bytes / 20, uint64_t{1} << 30));
}

absl::Status CheckFreeSpace(FileSystem& files, const std::string& path, uint64_t min_margin, uint64_t bytes) {
  const absl::StatusOr<SpaceInfo> disk = files.Space(path);
  if (!disk.ok()) return absl::OkStatus();
  const uint64_t margin = FreeMargin(*disk, min_margin);
  if (disk->free_bytes >= margin + bytes) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("the disk of ", path, " has only ", disk->free_bytes,
                                                   " free bytes, and a snapshot must leave ", margin, " free"));
}

// ---- Store ----------------------------------------------------------------------------------------------------------

std::string SnapshotStore::PathOf(Index index) const {
  return absl::StrFormat("%s/%s%020d%s", directory_, std::string(kPrefix), index.value, std::string(kSuffix));
}

std::string SnapshotStore::ReceivedPathOf(Index index) const {
  return absl::StrCat(PathOf(index), ".received", std::string(kTemporarySuffix));
}

absl::Status SnapshotStore::List() {
  const absl::StatusOr<std::vector<std::string>> names = files_.List(directory_);
  if (!names.ok()) return names.status();
  indexes_.clear();
  for (const std::string& name : *names) {
    if (const auto index = IndexOf(name)) indexes_.push_back(*index);
  }
  std::sort(indexes_.begin(), indexes_.end());
  for (const Index index : indexes_) RememberSize(index);
  return absl::OkStatus();
}

void SnapshotStore::RememberSize(Index index) {
  std::erase_if(sizes_, [this](const auto& one) { return !std::ranges::binary_search(indexes_, one.first); });
  if (const absl::StatusOr<FileInfo> info = files_.Stat(PathOf(index)); info.ok()) sizes_[index] = info->size;
}

absl::Status SnapshotStore::CheckFile(Index index) const {
  const auto size = sizes_.find(index);
  return CheckFileSize(files_, PathOf(index), size == sizes_.end() ? 0 : size->second);
}

absl::Status SnapshotStore::Open() {
  if (absl::Status status = RemoveFilesEndingWith(kTemporarySuffix); !status.ok()) return status;
  RestoreReserve();
  return List();
}

void SnapshotStore::RestoreReserve() {
  if (reserve_bytes_ == 0 || writing_) return;
  // An incoming snapshot is already using the disk space that we set aside. Do not set more aside now, because that
  // snapshot may need the remaining space too.
  if (receiver_has_reserve_) return files_.Remove(ReservePath()).IgnoreError();
  const absl::StatusOr<std::unique_ptr<File>> file = files_.Open(ReservePath());
  for (uint64_t bytes = reserve_bytes_; file.ok() && bytes > 0; bytes = bytes * 7 / 8) {
    if ((*file)->Reserve(0, bytes).ok()) return (*file)->Truncate(bytes).IgnoreError();
  }
}

void SnapshotStore::RestoreMissingReserve() {
  if (absl::IsNotFound(files_.Stat(ReservePath()).status())) RestoreReserve();
}

absl::Status SnapshotStore::RemoveFilesEndingWith(std::string_view suffix) {
  const absl::StatusOr<std::vector<std::string>> names = files_.List(directory_);
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    if (!name.starts_with(kPrefix) || !name.ends_with(suffix)) continue;
    if (absl::Status status = files_.Remove(absl::StrCat(directory_, "/", name)); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<SnapshotStore::Writer>> SnapshotStore::Create(const SnapshotHeader& header) {
  std::string path = absl::StrCat(PathOf(header.last_included.index), std::string(kTemporarySuffix));
  // If disk space for this snapshot was set aside in a placeholder file, write directly into that file. Deleting it and
  // creating a new file would let the growing log take the space in between.
  if (reserve_bytes_ > 0) path = ReservePath();
  absl::StatusOr<std::unique_ptr<File>> file = files_.Open(path);
  if (!file.ok()) return file.status();
  return std::make_unique<Writer>(*this, header, std::move(path), *std::move(file));
}

absl::StatusOr<std::unique_ptr<SnapshotStore::Receiver>> SnapshotStore::Receive(Index index) {
  std::string path = ReceivedPathOf(index);
  if (absl::Status status = files_.Remove(path); !status.ok()) return status;
  const bool use_reserve = reserve_bytes_ > 0 && !writing_ && files_.Rename(ReservePath(), path).ok();
  absl::StatusOr<std::unique_ptr<File>> file = files_.Open(path);
  if (!file.ok()) return file.status();
  auto receiver = std::make_unique<Receiver>(*this, index, std::move(path), *std::move(file));
  if (!use_reserve) return receiver;
  receiver_has_reserve_ = true;
  if (absl::Status status = files_.SyncDirectory(directory_); !status.ok()) return status;
  return receiver;
}

// Gives a snapshot its final name. The caller must have synced the file, so that after a crash a file with such a name
// is always complete.
absl::Status SnapshotStore::RenameIntoPlace(const std::string& temporary, Index index) {
  // ReadVerified() remembers how far it has checked each snapshot file. Discard that progress for the file that is
  // being replaced, and for deleted files.
  std::erase_if(verifications_, [&](const auto& one) {
    return one.second.index == index || !std::binary_search(indexes_.begin(), indexes_.end(), one.second.index);
  });
  if (absl::Status status = files_.Rename(temporary, PathOf(index)); !status.ok()) return status;
  if (absl::Status status = files_.SyncDirectory(directory_); !status.ok()) return status;
  const auto position = std::lower_bound(indexes_.begin(), indexes_.end(), index);
  if (position == indexes_.end() || *position != index) indexes_.insert(position, index);
  RememberSize(index);
  return absl::OkStatus();
}

absl::StatusOr<SnapshotHeader> SnapshotStore::Read(Index index, SnapshotDecoder::OnBlock on_block,
                                                   uint64_t* size) const {
  SnapshotDecoder decoder(PathOf(index));
  uint64_t read = 0;
  absl::Status status = ReadAllBytes(index, 0, [&](std::string_view bytes) {
    read += bytes.size();
    return decoder.Feed(bytes, on_block);
  });
  if (status.ok()) status = decoder.Finish();
  if (status.ok()) status = decoder.CheckIndex(index);
  if (!status.ok()) return status;
  if (size != nullptr) *size = read;
  return decoder.header();
}

absl::StatusOr<SnapshotHeader> SnapshotStore::ReadHeader(Index index) const {
  constexpr uint64_t kStepBytes = 4096;
  SnapshotDecoder decoder(PathOf(index));
  for (uint64_t offset = 0; !decoder.has_header(); offset += kStepBytes) {
    const absl::StatusOr<std::string> bytes = ReadBytes(index, offset, kStepBytes);
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) return decoder.Finish();
    const absl::Status status = decoder.Feed(*bytes, [](std::string_view) { return absl::OkStatus(); });
    if (!status.ok()) return status;
  }
  if (absl::Status status = decoder.CheckIndex(index); !status.ok()) return status;
  return decoder.header();
}

absl::Status SnapshotStore::DropState(SnapshotHeader header) {
  // The reserved space has room for only one Writer.
  if (writing_) return absl::UnavailableError("another snapshot is being written");
  header.has_state = false;
  const absl::StatusOr<std::unique_ptr<Writer>> writer = Create(header);
  return writer.ok() ? (*writer)->Commit() : writer.status();
}

absl::Status SnapshotStore::BeginDirectLoad(const SnapshotHeader& header) const {
  std::string bytes;
  SnapshotEncoder().Header(header, bytes);
  return files_.ReplaceAtomically(LoadingPath(), bytes);
}

std::optional<SnapshotHeader> SnapshotStore::UnfinishedDirectLoad() const {
  SnapshotDecoder decoder(LoadingPath());
  decoder.Feed(files_.Read(LoadingPath()).value_or(""), [](std::string_view) { return absl::OkStatus(); })
      .IgnoreError();
  return decoder.has_header() ? std::optional(decoder.header()) : std::nullopt;
}

std::optional<SnapshotHeader> SnapshotStore::NewestHeader() const {
  const absl::StatusOr<std::vector<std::string>> names = files_.List(directory_);
  std::optional<SnapshotHeader> newest;
  if (!names.ok()) return newest;
  for (const std::string& name : *names) {
    std::string_view listed = name;
    if (listed.ends_with(kQuarantineSuffix)) listed.remove_suffix(kQuarantineSuffix.size());
    const std::optional<Index> index = IndexOf(listed);
    if (!index || (newest && newest->last_included.index > *index)) continue;
    const std::string path = absl::StrCat(directory_, "/", name);
    const absl::StatusOr<std::string> bytes = files_.ReadPart(path, 0, kHeaderBytes);
    if (!bytes.ok()) continue;
    SnapshotDecoder decoder(path);
    decoder.Feed(*bytes, [](std::string_view) { return absl::OkStatus(); }).IgnoreError();
    if (decoder.has_header() && decoder.CheckIndex(*index).ok()) newest = decoder.header();
  }
  return newest;
}

absl::Status SnapshotStore::ReadAllBytes(Index index, uint64_t offset,
                                         absl::FunctionRef<absl::Status(std::string_view)> on_bytes) const {
  while (true) {
    const absl::StatusOr<std::string> bytes = ReadBytes(index, offset, kReadChunkBytes);
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) return absl::OkStatus();
    if (absl::Status status = on_bytes(*bytes); !status.ok()) return status;
    offset += bytes->size();
  }
}

absl::StatusOr<std::string> SnapshotStore::ReadBytes(Index index, uint64_t offset, uint64_t size) const {
  return files_.ReadPart(PathOf(index), offset, size);
}

absl::StatusOr<std::string> SnapshotStore::ReadVerified(const std::string& reader, Index index, uint64_t offset,
                                                        uint64_t size) {
  if (!std::binary_search(indexes_.begin(), indexes_.end(), index))
    return absl::NotFoundError(absl::StrCat("the snapshot of index ", index.value, " no longer exists"));
  Verification& verification = verifications_[reader];
  if (offset == 0 || verification.index != index) verification = {index, SnapshotDecoder(PathOf(index)), 0};
  // Checksums can only be verified in order from the start of the file. If a transfer resumes in the middle, first read
  // and verify the part that it skips.
  while (verification.offset < offset) {
    auto skipped = ReadAndVerify(verification, verification.offset, kReadChunkBytes);
    if (!skipped.ok() || skipped->empty()) return skipped;
  }
  return ReadAndVerify(verification, offset, size);
}

// Reads part of a snapshot, and checks it for corruption. The check must see the file without gaps, so `offset` must
// not exceed `verification.offset`, the number of bytes checked so far.
absl::StatusOr<std::string> SnapshotStore::ReadAndVerify(Verification& verification, uint64_t offset,
                                                         uint64_t size) const {
  // Ask for one extra byte to detect the end of the file: if we do not get that byte, we have reached the end.
  absl::StatusOr<std::string> bytes = ReadBytes(verification.index, offset, size + 1);
  if (absl::IsNotFound(bytes.status())) return absl::DataLossError(bytes.status().message());
  if (!bytes.ok()) return bytes;
  const std::string_view unseen =
      std::string_view(*bytes).substr(std::min<uint64_t>(verification.offset - offset, bytes->size()));
  verification.offset += unseen.size();
  absl::Status status = verification.decoder.Feed(unseen, [](std::string_view) { return absl::OkStatus(); });
  if (status.ok() && bytes->size() <= size) status = verification.decoder.Finish();
  if (!status.ok()) return status;
  if (bytes->size() > size) bytes->pop_back();
  return bytes;
}

absl::StatusOr<std::string> SnapshotStore::ReadReceived(Index index, uint64_t offset, uint64_t size) const {
  return files_.ReadPart(ReceivedPathOf(index), offset, size);
}

absl::Status SnapshotStore::Prune(const std::set<Index>& needed, size_t retained) {
  const absl::Cleanup restore_reserve = [this] { RestoreReserve(); };
  if (retained < kRetainedSnapshots) RemoveFilesEndingWith(kQuarantineSuffix).IgnoreError();
  if (indexes_.size() <= retained) return absl::OkStatus();
  const auto newest = indexes_.end() - static_cast<std::ptrdiff_t>(retained);
  std::vector<Index> kept;
  for (auto index = indexes_.begin(); index != indexes_.end(); ++index) {
    absl::Status removed = absl::OkStatus();
    const bool keep = index >= newest || needed.contains(*index);
    if (!keep) removed = files_.Remove(PathOf(*index));
    if (keep || !removed.ok()) kept.push_back(*index);
  }
  indexes_ = std::move(kept);
  return files_.SyncDirectory(directory_);
}

absl::Status SnapshotStore::Quarantine(Index index) {
  std::erase(indexes_, index);
  absl::Status status = files_.Rename(PathOf(index), absl::StrCat(PathOf(index), std::string(kQuarantineSuffix)));
  return status.ok() ? files_.SyncDirectory(directory_) : status;
}

// ---- Writer ---------------------------------------------------------------------------------------------------------

SnapshotStore::Writer::Writer(SnapshotStore& store, const SnapshotHeader& header, std::string path,
                              std::unique_ptr<File> file)
    : store_(store), index_(header.last_included.index), path_(std::move(path)), file_(std::move(file)) {
  store_.writing_ = true;
  encoder_.Header(header, buffer_);
}

SnapshotStore::Writer::~Writer() {
  file_.reset();
  // If the removal fails, the temporary file is deleted at the next startup.
  if (!committed_ && path_ != store_.ReservePath()) store_.files_.Remove(path_).IgnoreError();
  store_.writing_ = false;
  store_.RestoreReserve();
}

absl::Status SnapshotStore::Writer::Append(std::string_view data) {
  while (status_.ok() && block_.size() + data.size() >= kMaxSnapshotBlockBytes) {
    const size_t fits = kMaxSnapshotBlockBytes - block_.size();
    block_.append(data.substr(0, fits));
    data.remove_prefix(fits);
    status_ = WriteBlock(std::exchange(block_, {}));
  }
  if (status_.ok()) block_.append(data);
  return status_;
}

absl::Status SnapshotStore::Writer::WriteBlock(std::string_view data) {
  encoder_.Block(data, buffer_);
  return Flush();
}

absl::Status SnapshotStore::Writer::Flush() {
  absl::Status status = WriteOrRelease(*file_, written_, buffer_);
  written_ += buffer_.size();
  buffer_.clear();
  if (!status.ok() || written_ < synced_ + kSyncEvery || !store_.sync_) return status;
  synced_ = written_;
  return file_->Sync();
}

absl::Status SnapshotStore::Writer::Commit() {
  if (!status_.ok()) return status_;
  if (!block_.empty()) encoder_.Block(std::exchange(block_, {}), buffer_);
  encoder_.End(buffer_);
  status_ = Flush();
  if (status_.ok()) status_ = file_->Truncate(written_);
  if (status_.ok() && store_.sync_) status_ = file_->Sync();
  if (status_.ok()) status_ = store_.RenameIntoPlace(path_, index_);
  committed_ = status_.ok();
  return status_;
}

// ---- Receiver -------------------------------------------------------------------------------------------------------

SnapshotStore::Receiver::Receiver(SnapshotStore& store, Index index, std::string path, std::unique_ptr<File> file)
    : store_(store), index_(index), path_(std::move(path)), file_(std::move(file)), decoder_("the received snapshot") {}

SnapshotStore::Receiver::~Receiver() {
  file_.reset();
  const bool had_reserve = std::exchange(store_.receiver_has_reserve_, false);
  // This transfer may have used the reserve file, which holds disk space for the next snapshot. If the transfer is
  // incomplete, rename the file back instead of deleting it. Otherwise the log could take the freed space.
  if (committed_ || (had_reserve && !store_.writing_ && store_.files_.Rename(path_, store_.ReservePath()).ok())) {
    store_.RestoreReserve();
  } else {
    store_.files_.Remove(path_).IgnoreError();
  }
}

absl::Status SnapshotStore::Receiver::Append(uint64_t offset, std::string_view bytes) {
  if (!status_.ok()) return status_;
  if (offset != offset_) {
    return absl::OutOfRangeError(
        absl::StrCat("the chunk has offset ", offset, ", but offset ", offset_, " was expected"));
  }
  status_ = decoder_.Feed(bytes, [](std::string_view) { return absl::OkStatus(); });
  if (status_.ok() && decoder_.has_header()) status_ = decoder_.CheckIndex(index_);
  if (status_.ok()) status_ = WriteOrRelease(*file_, offset_, bytes);
  if (status_.ok()) offset_ += bytes.size();
  if (status_.ok() && offset_ >= sync_started_to_ + kBeginSyncEvery) {
    file_->RangeSync(sync_started_to_, offset_);
    sync_started_to_ = offset_;
  }
  return status_;
}

absl::StatusOr<SnapshotHeader> SnapshotStore::Receiver::Check() {
  if (status_.ok()) status_ = decoder_.Finish();
  if (!status_.ok()) return status_;
  return decoder_.header();
}

absl::StatusOr<SnapshotHeader> SnapshotStore::Receiver::Commit() {
  if (status_.ok()) status_ = decoder_.Finish();
  if (status_.ok() && store_.receiver_has_reserve_) status_ = file_->Truncate(offset_);
  if (status_.ok() && store_.sync_) status_ = file_->Sync();
  if (status_.ok()) status_ = store_.RenameIntoPlace(path_, index_);
  if (!status_.ok()) return status_;
  committed_ = true;
  return decoder_.header();
}

}  // namespace raftly
