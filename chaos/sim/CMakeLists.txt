# The simulator, which runs whole clusters with random faults in simulated time.
add_library(raftly_sim STATIC linearizability_checker.cc copies.cc safety_checker.cc sim_node.cc membership_nemesis.cc membership_change_plan.cc membership.cc membership_checker.cc nemesis.cc liveness_checker.cc settings.cc sim_cluster.cc
                              disk_damage.cc latent_damage.cc surviving_data.cc sim_disk.cc sim_network.cc simulation.cc workload.cc sim_scheduler.cc restores.cc checked_machine.cc operation_text.cc)
target_link_libraries(raftly_sim PUBLIC raftly::raft PRIVATE absl::strings absl::str_format)
