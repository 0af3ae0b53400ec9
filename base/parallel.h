// Runs a function many times in parallel, on all processors.
#pragma once

#include <cstddef>
#include <functional>

namespace raftly {

// Calls part(0) to part(n - 1) once each, in any order and several at the same time. Returns when all calls have
// returned. The calling thread also makes some of the calls.
void ForEachInParallel(size_t n, const std::function<void(size_t)>& part);

}  // namespace raftly
