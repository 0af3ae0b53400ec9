// Finds the records in a data directory, and lists the damages that can hit them. It follows docs/formats.md, and calls
// none of the parsers of recovery.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/recovery/history.h"

namespace raftly::recovery {

inline constexpr uint64_t kSegmentHeaderEnd = 75;

struct Damage {
  enum Kind { kFlip, kZero, kGarble, kMisplace, kUnreadable, kCut, kDelete };

  void Inflict(Files& files) const;
  std::string ToString() const;

  Kind kind;
  std::string path;
  std::string target;  // in words
  uint64_t from = 0;
  uint64_t to = 0;
  std::string bytes = {};  // the misplaced ones
};

struct Record {
  enum Type { kState = 1, kEntry, kMarker, kVotingRight, kHeader, kOwner };

  std::string path;
  uint64_t from;
  uint64_t to;
  Type type;
  LogPosition position = {};  // of an entry
};

// These bytes of raft.end show that the log has reached a place.
struct Witness {
  uint64_t from;
  uint64_t to;
  Place shows;
};

// An undamaged data directory.
struct Image {
  Image(std::string its_name, Files its_files, History its_history);

  // Each sector of the log in the place of each other one.
  std::vector<Damage> Misplacements() const;

  const std::string name;
  const Files files;
  const History history;
  std::vector<Record> records;
  std::map<uint64_t, std::string> segments;  // their paths, by number
  std::vector<Witness> witnesses;
  std::vector<Damage> coarse;   // one for each part that recovery treats differently
  std::vector<Damage> fine;     // these, and their variants
  std::vector<Damage> padding;  // the unused pages of raft.end become unreadable

 private:
  void Add(bool is_coarse, const Damage& damage);
  void MapSegment(const std::string& path, const std::string& bytes);
  void AddDamagesOf(const Record& record);
  void MapEndFile(const std::string& bytes);
};

}  // namespace raftly::recovery
