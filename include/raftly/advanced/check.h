// RAFTLY_CHECK(condition, "message") aborts the program if an invariant of our own code is violated, in release builds
// too. So a bug cannot go on to corrupt data.
//
//   RAFTLY_CHECK(from > commit_, "a committed entry would be truncated");
//
// The message says what is wrong. Errors from outside (a malformed message, a corrupt file, a full disk) are not bugs:
// functions return them as values.
#pragma once

#include <cstdio>
#include <cstdlib>

#define RAFTLY_CHECK(condition, words)                                                                     \
  do {                                                                                                     \
    if (!(condition)) {                                                                                    \
      std::fprintf(stderr, "%s:%d: invariant violated: %s (%s)\n", __FILE__, __LINE__, words, #condition); \
      std::abort();                                                                                        \
    }                                                                                                      \
  } while (false)
