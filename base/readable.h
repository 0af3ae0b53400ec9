// Formats values for people to read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace raftly {

// Formats a duration for people, in the largest unit that fits: "41 s", "3 min", "5 h" or "12 days".
std::string ReadableDuration(int64_t ms);
// Formats a size for people, such as "812 KiB" or "1.5 GiB".
std::string ReadableSize(uint64_t bytes);
// Cuts `text` after at most `max_bytes`, and marks the cut with an ellipsis. Never splits a UTF-8 character.
std::string Abbreviated(const std::string& text, size_t max_bytes);

}  // namespace raftly
