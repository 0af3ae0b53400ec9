# The items of a snapshot, which raftly-client reads too.
add_library(raftly_kv_state STATIC store/kv_state.cc)
target_link_libraries(raftly_kv_state PUBLIC raftly_base)

# The key-value store on top of the Raft library. It does not depend on HTTP.
add_library(raftly_kv STATIC
  store/change_log.cc cluster_clock.cc store/command.cc kv_replica.cc kv_service.cc store/kv_store.cc leader_tracker.cc store/idempotency_table.cc store/outcome.cc
  store/transaction.cc watch_hub.cc watch_monitor.cc store/apply_command.cc store/fingerprint.cc store/lease_table.cc store/command_text.cc)
target_link_libraries(raftly_kv PUBLIC raftly_kv_state raftly_node absl::any_invocable absl::btree absl::flat_hash_map absl::node_hash_map absl::status absl::statusor absl::strings
                                PRIVATE raftly_json OpenSSL::Crypto)
