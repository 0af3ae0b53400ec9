# Only bench/measure.sh needs this program, so `make build` leaves it out.
set(stem ${CMAKE_CURRENT_BINARY_DIR}/etcd)
add_custom_command(
  OUTPUT ${stem}.pb.h ${stem}.pb.cc ${stem}.grpc.pb.h ${stem}.grpc.pb.cc
  COMMAND protobuf::protoc --proto_path=${CMAKE_CURRENT_SOURCE_DIR} --cpp_out=. --grpc_out=.
          --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin> etcd.proto
  DEPENDS etcd.proto
  VERBATIM)

add_library(raftly_etcd_proto STATIC EXCLUDE_FROM_ALL ${stem}.pb.cc ${stem}.grpc.pb.cc)
target_include_directories(raftly_etcd_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(raftly_etcd_proto PUBLIC protobuf::libprotobuf gRPC::grpc++)
target_compile_options(raftly_etcd_proto PRIVATE -w)

add_executable(raftly-etcd-load EXCLUDE_FROM_ALL main.cc)
target_link_libraries(raftly-etcd-load PRIVATE raftly_etcd_proto raftly_load_lib raftly_base absl::strings absl::str_format)
