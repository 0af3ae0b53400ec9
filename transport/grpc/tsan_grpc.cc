// Tells ThreadSanitizer about the synchronization inside gRPC's completion queue. Compiled only for the tsan preset.
//
// The thread that takes an event from a queue sees everything that was written before the operation was started. gRPC
// ensures that with locks in libgrpc, which is compiled without ThreadSanitizer. So ThreadSanitizer does not see these
// locks, and would report hundreds of false races between the two threads.
//
// The functions below replace those of libgrpc.so and call them. They synchronize only the two threads of one
// operation, identified by its tag. So ThreadSanitizer still finds locks that are missing in our own code.
#include <dlfcn.h>
#include <grpc/grpc.h>
#include <sanitizer/tsan_interface.h>

#include "raftly/advanced/check.h"

namespace {

template <class Function>
Function* Real(const char* name) {
  auto* found = reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
  RAFTLY_CHECK(found != nullptr, "the wrapped function does not exist");
  return found;
}

grpc_event Taken(grpc_event event) {
  if (event.type == GRPC_OP_COMPLETE) __tsan_acquire(event.tag);
  return event;
}

}  // namespace

extern "C" {

grpc_call_error grpc_call_start_batch(grpc_call* call, const grpc_op* ops, size_t nops, void* tag, void* reserved) {
  static auto* const real = Real<decltype(grpc_call_start_batch)>(__func__);
  __tsan_release(tag);
  return real(call, ops, nops, tag, reserved);
}

grpc_call_error grpc_server_request_registered_call(grpc_server* server, void* method, grpc_call** call,
                                                    gpr_timespec* deadline, grpc_metadata_array* metadata,
                                                    grpc_byte_buffer** payload, grpc_completion_queue* for_call,
                                                    grpc_completion_queue* for_notification, void* tag) {
  static auto* const real = Real<decltype(grpc_server_request_registered_call)>(__func__);
  __tsan_release(tag);
  return real(server, method, call, deadline, metadata, payload, for_call, for_notification, tag);
}

grpc_event grpc_completion_queue_next(grpc_completion_queue* queue, gpr_timespec deadline, void* reserved) {
  static auto* const real = Real<decltype(grpc_completion_queue_next)>(__func__);
  return Taken(real(queue, deadline, reserved));
}

}  // extern "C"
