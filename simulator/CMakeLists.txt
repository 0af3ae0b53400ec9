# raftly::simulator, which tests applications in the simulator, and raftly-sim, which tests the key-value store with it.
add_library(raftly_simulator STATIC
  crash_notice.cc diagnosis.cc flags.cc recorder.cc report.cc runner.cc seed.cc snapshot_probe.cc)
target_link_libraries(raftly_simulator PUBLIC raftly_raft raftly_os
                                       PRIVATE raftly_story absl::strings absl::str_format Threads::Threads)

if(RAFTLY_BUILD_PROGRAMS)
  add_library(raftly_sim_restorable_kv STATIC restorable_kv_application.cc)
  target_link_libraries(raftly_sim_restorable_kv PUBLIC raftly_sim_kv PRIVATE raftly_data_dir)

  add_executable(raftly-sim main.cc)
  target_link_libraries(raftly-sim PRIVATE raftly_simulator raftly_sim_restorable_kv raftly_lab_server)
endif()
