# RaftNode, which connects the Raft protocol to a clock, a disk, a network and a state machine.
add_library(raftly_node STATIC
  client_requests.cc cluster_identity.cc compaction.cc copies.cc forward_queue.cc forwarding.cc integrity.cc
  membership.cc raft_node.cc serve_repair.cc start.cc)
target_link_libraries(raftly_node PUBLIC raftly_repair PRIVATE absl::strings)
