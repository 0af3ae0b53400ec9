# Who belongs to the cluster: identities, admission and membership changes.
add_library(raftly_membership STATIC
  admission.cc bootstrap_rule.cc member_table.cc membership_driver.cc membership_steps.cc node_identity.cc peer_verifier.cc
  remedy.cc)
target_link_libraries(raftly_membership PUBLIC raftly_state PRIVATE raftly_json absl::cord absl::strings)
