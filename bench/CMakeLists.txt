# Benchmarks. They compare Raftly with the raw speed of the disk and of gRPC (see bench/README.md).
add_library(raftly_bench_table STATIC table_reporter.cc)
target_link_libraries(raftly_bench_table PUBLIC raftly_options benchmark::benchmark PRIVATE absl::str_format)

add_executable(raftly-bench log_bench.cc propose_bench.cc raw_sync.cc transport_bench.cc main.cc)
target_link_libraries(raftly-bench PRIVATE gRPC::grpc++ raftly_grpc raftly_node raftly_transport raftly_bench_table
                                           absl::statusor)

if(CMAKE_SYSTEM_NAME STREQUAL Linux)
  add_subdirectory(etcd)
  add_subdirectory(library)
  add_subdirectory(link)
  add_subdirectory(load)
  add_subdirectory(soak)
endif()
