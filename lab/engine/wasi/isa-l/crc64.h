// Replaces ISA-L's header isa-l/crc64.h in the WebAssembly module.
#pragma once

#include "lab/engine/hashes.h"

inline uint64_t crc64_ecma_refl(uint64_t before, const unsigned char* data, size_t size) {
  return raftly::portable::Crc64(before, {reinterpret_cast<const char*>(data), size});
}
