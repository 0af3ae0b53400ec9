// Decides what docs/faults.md promises after some damage, and whether a node keeps that promise. It knows only what the
// script wrote, and which bytes differ.
#pragma once

#include <string>
#include <vector>

#include "tests/recovery/layout.h"

namespace raftly::recovery {

struct Promise {
  size_t oldest_moment = 0;  // the node must not return to an earlier one
  bool may_give_up_vote = false;
  bool may_refuse_to_start = false;
  bool may_count_as_lost = false;        // the node may take its directory for a new one
  std::vector<LogPosition> copies = {};  // the node must offer these entries to its peers
};

Promise PromiseFor(const Image& image, const Files& damaged);
// Returns the entries that count as intact copies (docs/faults.md#intact-copies).
std::vector<LogPosition> IntactCopies(const Image& image, const Files& damaged);

// Starts a node on `disk`, appends an entry, and starts it again. Returns how it has broken the promise, or "".
std::string FindBrokenPromise(Disk& disk, const History& history, const Promise& promise);

}  // namespace raftly::recovery
