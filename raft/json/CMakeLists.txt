# JSON parsing and writing, and UTF-8 validation.
add_library(raftly_json STATIC json.cc utf8.cc)
target_link_libraries(raftly_json PUBLIC raftly_options absl::status PRIVATE absl::strings
                                  $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
