# Simulated time, disks and links.
add_library(raftly_sim_env STATIC
  crashing_storage.cc sim_disk.cc sim_network.cc sim_scheduler.cc)
target_link_libraries(raftly_sim_env PUBLIC raftly_raft PRIVATE absl::strings)
