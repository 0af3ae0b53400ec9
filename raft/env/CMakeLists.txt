# Interfaces to threads, files and the network, and their production implementations.
add_library(raftly_env STATIC posix_files.cc thread_loop.cc)
target_link_libraries(raftly_env PUBLIC raftly_base raftly_core absl::any_invocable absl::core_headers absl::status absl::statusor
                                        PRIVATE raftly_os absl::strings Threads::Threads)
