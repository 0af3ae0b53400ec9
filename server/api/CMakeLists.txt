# The files that the server serves: the dashboard, and the description of the API.
file(GLOB_RECURSE dashboard CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/web/dist/*)
raftly_embed(${CMAKE_CURRENT_BINARY_DIR}/assets_data.cc HEADER server/api/assets.h FUNCTION EmbeddedAssets GZIP
             ROOT ${PROJECT_SOURCE_DIR}/web/dist FILES ${dashboard} ${CMAKE_CURRENT_SOURCE_DIR}/openapi.yaml)

# Serves these files, and decides who may send which request. The lab uses this without the API.
add_library(raftly_web STATIC
  ${CMAKE_CURRENT_BINARY_DIR}/assets_data.cc assets.cc access/access_control.cc access/allowed_hosts.cc
  access/rate_limiter.cc access/request_filter.cc access/roles.cc access/sessions.cc access/tokens.cc)
target_link_libraries(raftly_web PUBLIC raftly_http PRIVATE raftly_json absl::str_format absl::strings)

if(NOT RAFTLY_BUILD_SERVER)
  return()
endif()
# The HTTP API: request handlers, the event stream and the cluster status.
add_library(raftly_api STATIC
  api.cc chaos/chaos_api.cc chaos/chaos_rules.cc cluster/leader_proxy.cc cluster/cluster_view.cc cluster/fan_out.cc
  cluster/member_addresses.cc cluster/peer_client.cc cluster_api.cc chaos/cluster_chaos_api.cc config_api.cc event_api.cc events/cluster_changes.cc
  events/cluster_watcher.cc events/event_log.cc kv/kv_api.cc kv/kv_request.cc leader_api.cc log_api.cc members_api.cc
  kv/lease_request.cc node_operations.cc kv/preconditions.cc snapshot_api.cc status_api.cc kv/watch_api.cc health_api.cc chaos/injected_faults.cc
  health/assessment.cc health/cluster_problems.cc health/health.cc health/health_monitor.cc health/local_problems.cc health/node_report.cc health/recent_history.cc
  cluster/remedy_formatter.cc health/member_problems.cc)
target_link_libraries(raftly_api PUBLIC nlohmann_json::nlohmann_json raftly_web raftly_http_client raftly_kv raftly_transport
                                 PRIVATE raftly_json absl::str_format absl::strings Threads::Threads)
