# Tests of whole nodes, on real threads.
raftly_test(node_test
  SOURCES bounds_test.cc forwarding_test.cc leadership_transfer_test.cc membership/identity_test.cc
          membership/membership_steps_test.cc membership/membership_test.cc node_cluster.cc state/pending_test.cc
          raft_node_test.cc repair/repair_test.cc snapshot_test.cc state/snapshots_test.cc inbox_test.cc
          request_limiter_test.cc forward_queue_test.cc state/log_sizes_test.cc state/snapshot_schedule_test.cc
          membership/member_table_test.cc incoming_calls_test.cc published_status_test.cc
          membership/proposal_pacer_test.cc waiting_requests_test.cc membership/admission_test.cc
          membership/change_checks_test.cc membership/second_cluster_test.cc fitting_replies_test.cc joiner_test.cc
          unknown_entry_test.cc repair/joining_peer_test.cc
  LIBS raftly_transport raftly_node absl::strings)

# Tests of the classes that make a node's decisions. They link neither the node nor a transport.
raftly_test(node_parts_test
  SOURCES apply_watchdog_test.cc ../../raft/node/apply_watchdog.cc
          membership/bootstrap_rule_test.cc
          membership/membership_driver_test.cc membership/peer_verifier_test.cc repair/integrity_test.cc
          repair/repair_server_test.cc state/result_digest_test.cc ../core/support/driver.cc ../core/support/notation.cc
  LIBS raftly_repair absl::strings)

raftly_test(adapter_test SOURCES adapter_test.cc file_storage_test.cc LIBS raftly_adapter raftly_sim_env)
raftly_test(overload_test SOURCES overload_test.cc LIBS raftly_transport raftly_node raftly_sim_env)
