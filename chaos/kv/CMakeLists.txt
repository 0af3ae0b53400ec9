# The key-value server as an application of the simulator.
add_library(raftly_sim_kv STATIC
  early_conditions.cc exactly_once_checker.cc guarantees.cc history.cc kv_application.cc kv_linearizability.cc
  kv_machine.cc kv_workload.cc lease_checker.cc lease_generator.cc map_model.cc operation_generator.cc requests.cc
  repeating_caller.cc watch_checker.cc)
target_link_libraries(raftly_sim_kv PUBLIC raftly_sim raftly_kv PRIVATE absl::strings absl::str_format)

add_library(raftly_sim_restorable_kv STATIC restorable_kv_application.cc)
target_link_libraries(raftly_sim_restorable_kv PUBLIC raftly_sim_kv PRIVATE raftly_data_dir)
