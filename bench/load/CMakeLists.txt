add_library(raftly_load_lib STATIC connection.cc generator.cc histogram.cc options.cc report.cc requests.cc response_parser.cc watchers.cc)
target_link_libraries(raftly_load_lib PUBLIC raftly_http raftly_tls absl::statusor PRIVATE raftly_base raftly_json absl::strings absl::str_format)

add_executable(raftly-load main.cc)
target_link_libraries(raftly-load PRIVATE raftly_load_lib raftly_http_client raftly_json absl::strings absl::str_format)

