# The simulator, which runs whole clusters with random faults in simulated time.
add_library(raftly_sim STATIC
  bootstrap_run.cc disk_damage.cc forged_records.cc liveness_checker.cc membership_change_plan.cc membership_nemesis.cc
  nemesis.cc restores.cc settings.cc sim_cluster.cc sim_links.cc sim_node.cc simulation.cc state_files.cc stray_node.cc stream_run.cc workload.cc)
target_link_libraries(raftly_sim PUBLIC raftly_checkers PRIVATE absl::strings absl::str_format)
