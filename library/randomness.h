// Random numbers from the operating system. They are different in each run.
#pragma once

#include <cstdint>
#include <string>

namespace raftly {

// Returns a seed for a node's random number generator. Nodes need different seeds, or they would all pick the same
// election timeouts.
uint64_t RandomSeed();

// Returns a random 128-bit id as 32 hexadecimal digits.
std::string NewUniqueId();

}  // namespace raftly
