# Links only the public library, which proves that the library needs nothing of the key-value store.
raftly_test(runner_test SOURCES runner_test.cc LIBS raftly::simulator absl::strings)
raftly_test(restores_test SOURCES restores_test.cc LIBS raftly_sim_restorable_kv)
