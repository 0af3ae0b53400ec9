# Links only the public library, which proves that the library needs nothing of the key-value store.
raftly_test(runner_test SOURCES runner_test.cc LIBS raftly::simulator absl::strings)
