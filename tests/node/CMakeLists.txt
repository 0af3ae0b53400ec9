raftly_test(node_test
  SOURCES bounds_test.cc forwarding_test.cc leadership_transfer_test.cc membership/identity_test.cc membership/membership_steps_test.cc membership/membership_test.cc node_cluster.cc state/pending_test.cc raft_node_test.cc repair/repair_test.cc snapshot_test.cc state/snapshots_test.cc
    inbox_test.cc request_limiter_test.cc forward_queue_test.cc state/log_sizes_test.cc state/snapshot_schedule_test.cc
    membership/member_table_test.cc incoming_calls_test.cc published_status_test.cc membership/proposal_pacer_test.cc waiting_requests_test.cc
    membership/admission_test.cc
  LIBS raftly_transport raftly_node raftly_storage raftly_env absl::status absl::statusor absl::strings)
