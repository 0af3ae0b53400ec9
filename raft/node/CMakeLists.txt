# RaftNode, which connects the Raft protocol to a clock, a disk, a network and a state machine.
add_library(raftly_node STATIC admission.cc applier.cc membership.cc client_requests.cc compaction.cc copies.cc disk_writer.cc errors.cc serve_repair.cc forwarding.cc cluster_identity.cc membership_steps.cc node_identity.cc pending.cc raft_node.cc repair.cc snapshots.cc start.cc state_loader.cc forward_queue.cc log_sizes.cc member_table.cc integrity.cc scrubber.cc storage_monitor.cc)
target_link_libraries(raftly_node PUBLIC raftly_storage PRIVATE absl::strings absl::cord)
