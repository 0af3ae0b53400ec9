# Each folder of server/ has one test program, linked with that folder's library. So building http_test also proves that
# the HTTP library does not depend on the rest of the server.
raftly_test(http_test PORTABLE_TOO
  SOURCES http/connect_error_test.cc http/http_client_test.cc http/http_server_test.cc http/https_test.cc http/limits_test.cc http/request_grammar_test.cc
          ../support/certificates.cc
  LIBS asio::asio raftly_http raftly_http_client raftly_listener absl::strings)

raftly_test(kv_test
  SOURCES kv/command_test.cc kv/kv_service_test.cc kv/kv_store_test.cc kv/idempotency_table_test.cc kv/watch_test.cc
          kv/cluster_clock_test.cc kv/digest_test.cc kv/expiry_test.cc kv/lease_test.cc
  LIBS raftly_kv raftly_json absl::strings)

raftly_test(api_test
  SOURCES api/access_test.cc api/leader_proxy_test.cc api/control_test.cc api/events_test.cc api/request_filter_test.cc api/http_handler_test.cc
          api/http_test.cc api/http_writing_test.cc api/kv_conditions_test.cc api/lease_api_test.cc api/health_test.cc
          api/peer_client_test.cc
  LIBS raftly_api raftly_json absl::strings)

raftly_test(server_fuzz_test SOURCES api/fuzz_client.cc api/fuzz_requests.cc api/http_fuzz_test.cc
            LIBS raftly_api raftly_json absl::str_format absl::strings)

raftly_test(app_test
  SOURCES app/log_test.cc app/node_logger_test.cc ../core/support/driver.cc ../core/support/notation.cc
          app/data_dir_tools_test.cc app/format_0_test.cc app/options_test.cc app/local_address_test.cc
          app/interruption_test.cc ../library/journal.cc app/cluster_joiner_test.cc
          app/memory_size_test.cc ../support/process.cc app/flag_sources_test.cc app/credentials_test.cc
          ../support/certificates.cc
  LIBS raftly_server_lib httplib::httplib absl::strings OpenSSL::SSL)

raftly_test(metrics_test
  SOURCES app/member_metrics_test.cc app/metrics_test.cc ../core/support/driver.cc ../core/support/notation.cc ../node/node_cluster.cc
  LIBS raftly_server_lib raftly_node raftly_transport absl::strings)

add_subdirectory(client)
