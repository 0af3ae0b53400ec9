# The parts of a node that write its log, apply entries, take snapshots and complete requests.
add_library(raftly_state STATIC
  applier.cc disk_writer.cc errors.cc log_sizes.cc pending.cc snapshot_stream.cc snapshots.cc state_loader.cc
  stream_rules.cc)
target_link_libraries(raftly_state PUBLIC raftly_storage absl::inlined_vector PRIVATE absl::strings absl::cord)
