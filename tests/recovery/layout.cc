#include "tests/recovery/layout.h"

#include <zlib.h>

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace raftly::recovery {
namespace {

using enum Damage::Kind;

constexpr uint64_t kSlotBytes = 32768, kMarkerBytes = 41;

uint64_t NumberAt(const std::string& bytes, uint64_t at, int size) {
  uint64_t value = 0;
  while (size-- > 0) value = value << 8 | static_cast<uint8_t>(bytes.at(at++));
  return value;
}

uint64_t CrcOf(const std::string& bytes, uint64_t at, uint64_t size) {
  return crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()) + at, size);
}

}  // namespace

void Damage::Inflict(Files& files) const {
  const auto found = files.find(path);
  if (found == files.end()) return;
  if (kind == kDelete) return void(files.erase(found));
  Contents& file = found->second;
  if (from >= file.bytes.size()) return;
  if (kind == kFlip) file.bytes[from] ^= 1;
  if (kind == kUnreadable) file.bad_pages.insert(from / kPage);
  if (kind == kCut) file.bytes.resize(from);
  std::erase_if(file.bad_pages, [&](uint64_t page) { return page * kPage >= file.bytes.size(); });
  for (uint64_t at = from; at < std::min<uint64_t>(to, file.bytes.size()); ++at) {
    const auto noise = static_cast<char>(at * at * 2654435761 >> 13);
    file.bytes[at] = kind == kZero ? '\0' : kind == kGarble ? noise : bytes[at - from];
  }
}

std::string Damage::ToString() const {
  static constexpr const char* kNames[] = {"flip", "zero", "garble", "misplace", "unreadable", "cut", "delete"};
  return absl::StrCat("[", kNames[kind], " ", path, " ", target, " at ", from, "]");
}

Image::Image(std::string its_name, Files its_files, History its_history)
    : name(std::move(its_name)), files(std::move(its_files)), history(std::move(its_history)) {
  for (const auto& [path, file] : files) {
    Add(/*is_coarse=*/true, {kDelete, path, "file"});
    if (path.find(".wal") != path.npos) {
      MapSegment(path, file.bytes);
    } else if (path == kEndFile) {
      MapEndFile(file.bytes);
    } else {
      for (const Damage::Kind kind : {kFlip, kUnreadable, kCut}) Add(kind == kFlip, {kind, path, "middle", 30});
    }
  }
}

void Image::Add(bool is_coarse, const Damage& damage) {
  fine.push_back(damage);
  if (is_coarse) coarse.push_back(damage);
}

void Image::MapSegment(const std::string& path, const std::string& bytes) {
  const bool has_header = path != kDirectory + "/raft.wal" && bytes.size() >= kSegmentHeaderEnd;
  if (path.ends_with(".wal")) segments[has_header ? NumberAt(bytes, kMarkerBytes + 5, 8) : 0] = path;
  uint64_t end = 0;
  while (end + 8 < bytes.size()) {
    const uint64_t from = end, to = from + 8 + NumberAt(bytes, from, 4);
    if (to == from + 8 || to > bytes.size()) break;
    Record& record = records.emplace_back(Record{path, from, to, static_cast<Record::Type>(bytes[from + 4] & 7)});
    if (record.type == Record::kEntry)
      record.position = {{NumberAt(bytes, from + 13, 8)}, {NumberAt(bytes, from + 5, 8)}};
    AddDamagesOf(record);
    end = to;
  }
  for (uint64_t from = 0; from < end + kSector; from += kSector) {
    if (from > 3 * kPage && from + 2 * kSector < end) continue;  // the middle of a large entry
    for (const Damage::Kind kind : {kZero, kGarble}) Add(false, {kind, path, "sector", from, from + kSector});
  }
  for (uint64_t from = 0; from < bytes.size(); from += kPage)
    Add(true, {kUnreadable, path, from < end ? "page" : "unused page", from});
}

void Image::AddDamagesOf(const Record& record) {
  static const std::string kNames[] = {"", "state", "entry", "marker", "voting right", "header", "owner", ""};
  const auto& [path, from, to, type, position] = record;
  const std::string& what = kNames[type];
  const bool accompanies_state = type == Record::kVotingRight || type == Record::kOwner;
  Add(!accompanies_state && type != Record::kEntry, {kZero, path, what, from, to});
  Add(type == Record::kEntry || type == Record::kHeader, {kFlip, path, what + " body", to - 5});
  Add(false, {kFlip, path, what + " length", from + 3});
  if (accompanies_state) return;
  Add(false, {kFlip, path, what + " type", from + 4});
  Add(type == Record::kMarker, {kCut, path, "before " + what, from});
  if (type == Record::kEntry) Add(false, {kCut, path, "inside entry", to - 6});
}

void Image::MapEndFile(const std::string& bytes) {
  for (const uint64_t slot : {uint64_t{0}, kSlotBytes}) {
    const Place head{NumberAt(bytes, slot + 4, 8), NumberAt(bytes, slot + 12, 8)};
    const uint64_t size = NumberAt(bytes, slot + 20, 4), copy = slot + kSector;
    witnesses.push_back({slot, copy, head});
    if (size > 0 && CrcOf(bytes, copy, size) == NumberAt(bytes, slot + 24, 4))
      witnesses.push_back({slot, copy + size, {head.first, head.second + size - 4 - NumberAt(bytes, copy, 4)}});
    Add(true, {kFlip, kEndFile, "head", slot + 19});
    Add(false, {kZero, kEndFile, "head", slot, copy});
    Add(size > 0, {kFlip, kEndFile, "copy", copy + size / 2});
    Add(false, {kZero, kEndFile, "copy", copy, copy + kSector});
    Add(false, {kUnreadable, kEndFile, "head", slot});
    Add(false, {kCut, kEndFile, "before head", slot});
    Add(true, {kCut, kEndFile, "before copy", copy});
    Add(false, {kCut, kEndFile, "after copy", slot + kSlotBytes - 1});
    padding.push_back({kUnreadable, kEndFile, "unused page", slot + kSlotBytes - kPage});
  }
}

std::vector<Damage> Image::Misplacements() const {
  std::vector<Damage> sectors, all;
  for (const auto& [number, path] : segments) {
    const std::string padded = files.at(path).bytes + std::string(kSector, '\0');
    for (uint64_t at = 0; at <= padded.find_last_not_of('\0'); at += kSector)
      sectors.push_back({kMisplace, path, "", at, at + kSector, padded.substr(at, kSector)});
  }
  for (const Damage& target : sectors) {
    for (const Damage& source : sectors) {
      if (&source == &target) continue;
      const std::string what = absl::StrCat("the sector from ", source.path, ":", source.from);
      all.push_back({kMisplace, target.path, what, target.from, target.to, source.bytes});
    }
  }
  return all;
}

}  // namespace raftly::recovery
