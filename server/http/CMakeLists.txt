# The HTTP server and client. They do not depend on the key-value store or on Raft.
add_library(raftly_http_client STATIC address.cc connect_error.cc http_client.cc server_url.cc url.cc)
target_link_libraries(raftly_http_client PUBLIC raftly_tls PkgConfig::httplib absl::status absl::statusor
                                         PRIVATE raftly_json absl::strings Threads::Threads)

if(NOT RAFTLY_BUILD_PROGRAMS)
  return()
endif()
add_library(raftly_http STATIC
  accepted_input.cc client_socket.cc connections.cc fd_limit.cc http_connection.cc http_message.cc http_handler.cc http_server.cc
  response_stream.cc poller.cc request_head.cc request_reader.cc response_writer.cc router.cc tls_context.cc
  tls_socket.cc worker_pool.cc)
target_link_libraries(raftly_http PUBLIC raftly_env raftly_http_client absl::any_invocable
                                  PRIVATE raftly_json raftly_listener absl::strings Threads::Threads)
