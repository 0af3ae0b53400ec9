# Generates C++ from proto/raft.proto: raftly_proto (messages) and raftly_proto_grpc (the service).
#
# Does not use protobuf_generate(), because CMake 3.25 puts the output for files in subdirectories in the wrong place.
set(RAFTLY_PROTO_OUT ${PROJECT_BINARY_DIR}/generated)
set(RAFTLY_PROTO_STEM ${RAFTLY_PROTO_OUT}/proto/raft)

add_custom_command(
  OUTPUT ${RAFTLY_PROTO_STEM}.pb.h ${RAFTLY_PROTO_STEM}.pb.cc ${RAFTLY_PROTO_STEM}.grpc.pb.h
         ${RAFTLY_PROTO_STEM}.grpc.pb.cc
  COMMAND ${CMAKE_COMMAND} -E make_directory ${RAFTLY_PROTO_OUT}
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${RAFTLY_PROTO_OUT}
          --grpc_out=${RAFTLY_PROTO_OUT} --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin>
          ${PROJECT_SOURCE_DIR}/proto/raft.proto
  DEPENDS ${PROJECT_SOURCE_DIR}/proto/raft.proto
  COMMENT "Generating C++ from proto/raft.proto"
  VERBATIM)

add_library(raftly_proto STATIC ${RAFTLY_PROTO_STEM}.pb.cc ${RAFTLY_PROTO_STEM}.pb.h)
# SYSTEM silences the compiler's warnings about the generated headers.
target_include_directories(raftly_proto SYSTEM PUBLIC $<BUILD_INTERFACE:${RAFTLY_PROTO_OUT}>)
target_link_libraries(raftly_proto PUBLIC protobuf::libprotobuf)

add_library(raftly_proto_grpc STATIC ${RAFTLY_PROTO_STEM}.grpc.pb.cc ${RAFTLY_PROTO_STEM}.grpc.pb.h)
target_link_libraries(raftly_proto_grpc PUBLIC raftly_proto gRPC::grpc++)
add_dependencies(raftly_proto_grpc raftly_proto)

# Generated code is compiled without Raftly's warning flags.
get_target_property(options raftly_proto COMPILE_OPTIONS)
list(FILTER options EXCLUDE REGEX "^-W")
set_target_properties(raftly_proto raftly_proto_grpc PROPERTIES COMPILE_OPTIONS "${options}")
