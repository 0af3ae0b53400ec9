// Tells ThreadSanitizer about an order between two threads that gRPC guarantees. gRPC is not compiled with
// ThreadSanitizer, which therefore cannot see its locks and would report a race. In other builds these functions do
// nothing.
#pragma once

#if defined(__SANITIZE_THREAD__)
#include <sanitizer/tsan_interface.h>
#endif

namespace raftly {

// Everything that a thread did before AnnotateHappensBefore(p) happens before all that follows AnnotateHappensAfter(p).
#if defined(__SANITIZE_THREAD__)
inline void AnnotateHappensBefore(void* object) { __tsan_release(object); }
inline void AnnotateHappensAfter(void* object) { __tsan_acquire(object); }
#else
inline void AnnotateHappensBefore(void*) {}
inline void AnnotateHappensAfter(void*) {}
#endif

}  // namespace raftly
