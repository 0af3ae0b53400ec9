# The checks that need no cluster, but only its events, histories and files.
add_library(raftly_checkers STATIC
  checked_machine.cc linearizability_checker.cc membership_checker.cc operation_text.cc safety_checker.cc
  surviving_data.cc violation.cc)
target_link_libraries(raftly_checkers PUBLIC raftly_sim_env PRIVATE raftly_adapter absl::strings absl::str_format)
