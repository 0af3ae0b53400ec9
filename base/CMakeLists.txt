# Small helpers that know nothing about Raft. They are several libraries, because the components of Raftly need
# different dependencies (cmake/components.cmake).
if(NOT RAFTLY_BUILD_RAFT AND NOT "client" IN_LIST RAFTLY_COMPONENTS)
  return()
endif()
add_subdirectory(os)
add_subdirectory(net)

add_library(raftly_json STATIC json.cc json_bytes.cc json_writer.cc utf8.cc)
target_link_libraries(raftly_json PUBLIC raftly_options absl::status $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
                                  PRIVATE absl::strings)

if(RAFTLY_BUILD_RAFT)
  add_library(raftly_base STATIC checksum.cc descriptor_reserve.cc flags.cc parallel.cc readable.cc)
  target_link_libraries(raftly_base PUBLIC raftly_options absl::core_headers absl::function_ref absl::status absl::statusor
                                    PRIVATE absl::strings absl::str_format Threads::Threads ZLIB::ZLIB)
endif()
