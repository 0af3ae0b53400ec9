# Clusters for scripts, in simulated time or on real threads.
add_library(raftly_harness STATIC
  clients.cc cluster_harness.cc crashable_files.cc fault_injector.cc sim_harness.cc thread_harness.cc)
target_link_libraries(raftly_harness PUBLIC raftly_sim_kv PRIVATE absl::strings Threads::Threads)
