add_library(raftly_link STATIC slow_link.cc)
target_link_libraries(raftly_link PUBLIC raftly_env absl::statusor)

add_executable(raftly-link main.cc)
target_link_libraries(raftly-link PRIVATE raftly_link absl::strings)
