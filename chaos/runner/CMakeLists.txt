# raftly::simulator, which runs seeds of an application and explains its failures.
add_library(raftly_simulator STATIC
  crash_notice.cc diagnosis.cc flags.cc recorder.cc report.cc runner.cc seed.cc snapshot_probe.cc)
target_link_libraries(raftly_simulator PUBLIC raftly_raft raftly_os
                                       PRIVATE raftly_base raftly_story absl::strings absl::str_format Threads::Threads)
