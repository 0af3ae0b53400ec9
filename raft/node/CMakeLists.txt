# RaftNode, which connects the Raft protocol to a clock, a disk, a network and a state machine.
add_library(raftly_node STATIC
  apply_watchdog.cc bootstrap_driver.cc change_checks.cc forward_queue.cc forwarding.cc graceful_stop.cc joiner.cc
  leader_stopwatch.cc member_keeper.cc node_config.cc peer_gate.cc proposer.cc raft_node.cc repair_responder.cc
  snapshot_driver.cc startup.cc ticker.cc)
target_link_libraries(raftly_node PUBLIC raftly_repair PRIVATE raftly_adapter absl::cord absl::strings)
