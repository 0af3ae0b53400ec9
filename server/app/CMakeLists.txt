add_library(raftly_format_detector STATIC offline/format_0/detector.cc)
target_link_libraries(raftly_format_detector PUBLIC raftly_kv_state)

# The tools that work on a stopped node's data directory. The simulator uses them to restore backups.
add_library(raftly_data_dir STATIC
  offline/addresses.cc offline/data_dir_tools.cc offline/format_0/json_command.cc offline/format_0/migration.cc
  offline/restore.cc)
target_link_libraries(raftly_data_dir PUBLIC raftly_kv raftly_logging raftly_url
                                      PRIVATE raftly_format_detector raftly_json absl::str_format absl::strings)

if(NOT RAFTLY_BUILD_SERVER)
  return()
endif()
# The server's start-up, configuration and metrics.
add_library(raftly_server_lib STATIC
  exit_status.cc health_check.cc cluster_joiner.cc
  metrics/http_metrics.cc metrics/integrity_metrics.cc metrics/metrics.cc metrics/node_metrics.cc metrics/process_metrics.cc metrics/prometheus_helpers.cc
  metrics/snapshot_metrics.cc node_environment.cc config/options.cc config/local_address.cc config/memory_size.cc remedy.cc replica_config.cc
  config/credentials.cc server.cc telemetry.cc config/flag_sources.cc config/usage.cc node_reporter.cc metrics/health_metrics.cc)
target_link_libraries(raftly_server_lib PUBLIC raftly_api raftly_data_dir raftly_library prometheus-cpp::core PRIVATE raftly_base raftly_grpc raftly_json raftly_listener absl::str_format absl::strings)
target_compile_definitions(raftly_server_lib PRIVATE RAFTLY_VERSION="${PROJECT_VERSION}")

add_executable(raftly-server main.cc signals.cc)
if(TARGET mimalloc AND NOT RAFTLY_SANITIZE)
  # Link mimalloc first, so that all libraries use it as their malloc. Sanitizers bring their own allocator.
  target_link_libraries(raftly-server PRIVATE mimalloc)
endif()
target_link_libraries(raftly-server PRIVATE raftly_server_lib raftly_grpc absl::synchronization)
