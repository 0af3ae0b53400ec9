// Implements the functions whose native versions need threads or libraries that WebAssembly does not have.
#include "absl/base/internal/sysinfo.h"
#include "absl/debugging/stacktrace.h"
#include "absl/time/clock.h"
#include "base/checksum.h"
#include "base/parallel.h"
#include "lab/engine/hashes.h"
#include "server/kv/store/fingerprint.h"

namespace raftly {

void ForEachInParallel(size_t n, const std::function<void(size_t)>& part) {
  for (size_t i = 0; i < n; ++i) part(i);
}

uint32_t Checksum(std::string_view data, uint32_t before) { return portable::Crc32(before, data); }

uint32_t CombinedChecksum(uint32_t first, uint32_t second, uint64_t second_bytes) {
  return portable::CombineCrc32(first, second, second_bytes);
}

Fingerprint FingerprintOf(std::string_view text) {
  const std::array<uint32_t, 8> hash = portable::Sha256(text);
  return {(uint64_t{hash[0]} << 32) | hash[1], (uint64_t{hash[2]} << 32) | hash[3]};
}

}  // namespace raftly

// Abseil calls these three functions only for profiling and for contended locks. The module has neither.
namespace absl {
ABSL_NAMESPACE_BEGIN
Time Now() { return {}; }
int GetStackTrace(void**, int, int) { return 0; }
int base_internal::NumCPUs() { return 1; }
ABSL_NAMESPACE_END
}  // namespace absl
