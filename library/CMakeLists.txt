# raftly::node, and the parts of it that raftly-server uses too.
if(NOT TARGET raftly_node)
  return()
endif()
add_library(raftly_logging STATIC logging/log.cc logging/log_format.cc logging/log_rate_limiter.cc
                                  logging/log_writer.cc)
target_link_libraries(raftly_logging PUBLIC raftly_base PRIVATE raftly_core raftly_json absl::str_format absl::strings Threads::Threads)

if(NOT TARGET raftly_grpc)
  return()
endif()
add_library(raftly_library STATIC
  backup.cc directory.cc file_watch.cc host.cc leadership_watch.cc logging/node_logger.cc metrics.cc node.cc
  offline.cc open_requests.cc peer_certificates.cc randomness.cc)
target_link_libraries(raftly_library PUBLIC raftly_raft raftly_logging PRIVATE raftly_grpc raftly_listener raftly_os absl::str_format absl::strings)
target_compile_definitions(raftly_library PRIVATE RAFTLY_VERSION="${PROJECT_VERSION}")
