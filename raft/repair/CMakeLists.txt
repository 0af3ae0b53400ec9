# Finds corrupt data, and replaces it.
add_library(raftly_repair STATIC
  directory_report.cc integrity.cc offline.cc repair.cc repair_server.cc scrubber.cc storage_monitor.cc)
target_link_libraries(raftly_repair PUBLIC raftly_membership PRIVATE raftly_json absl::strings)
