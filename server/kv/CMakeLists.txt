# The key-value store on top of the Raft library. It does not depend on HTTP.
add_library(raftly_kv STATIC
  change_log.cc cluster_clock.cc command.cc kv_replica.cc kv_service.cc kv_state.cc kv_store.cc leader_tracker.cc idempotency_table.cc outcome.cc
  transaction.cc watch_hub.cc watch_monitor.cc apply_command.cc fingerprint.cc lease_table.cc command_text.cc)
target_link_libraries(raftly_kv PUBLIC raftly_node absl::any_invocable absl::btree absl::flat_hash_map absl::node_hash_map absl::status absl::statusor absl::strings
                                PRIVATE raftly_json OpenSSL::Crypto PkgConfig::isal)
