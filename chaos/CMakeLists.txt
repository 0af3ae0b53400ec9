# Test clusters and fault injection, used by scenarios/ and lab/.
add_subdirectory(sim)
if(NOT RAFTLY_BUILD_PROGRAMS)
  return()
endif()
add_subdirectory(kv)

add_library(raftly_chaos STATIC clients.cc crashable_files.cc guarantees.cc fault_injector.cc sim_harness.cc cluster_harness.cc thread_harness.cc)
target_link_libraries(raftly_chaos PUBLIC raftly::raft raftly_sim_kv PRIVATE absl::strings Threads::Threads)
