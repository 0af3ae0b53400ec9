# The client library. It does not depend on the Raft code.
add_library(raftly_client STATIC responses.cc cutoff.cc endpoints.cc follow.cc fork.cc held_lease.cc raftly_client.cc watch.cc sse_parser.cc)
target_link_libraries(raftly_client PUBLIC raftly_options absl::status absl::statusor
                                    PRIVATE raftly_http_client raftly_json absl::cord absl::strings Threads::Threads)

if(NOT RAFTLY_BUILD_SERVER)
  return()
endif()
add_library(raftly_client_cli STATIC backup.cc command_line.cc commands.cc members.cc health.cc import.cc lock.cc locked_command.cc table.cc)
target_link_libraries(raftly_client_cli PUBLIC raftly::client raftly_http_client raftly_storage PRIVATE raftly_base raftly_format_detector raftly_json raftly_os absl::strings)

# The command-line client.
add_executable(raftly-client main.cc)
target_link_libraries(raftly-client PRIVATE raftly_client_cli absl::strings)
target_compile_definitions(raftly-client PRIVATE RAFTLY_VERSION="${PROJECT_VERSION}")
