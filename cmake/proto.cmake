# Generates C++ from proto/raftly.proto: raftly_proto (the messages) and raftly_proto_grpc (the service).
#
# Does not use protobuf_generate(), because CMake 3.25 puts the output for files in subdirectories in the wrong place.
set(out ${PROJECT_BINARY_DIR}/generated)
set(stem ${out}/proto/raftly)
set(proto ${PROJECT_SOURCE_DIR}/proto/raftly.proto)

add_custom_command(
  OUTPUT ${stem}.pb.h ${stem}.pb.cc ${stem}.grpc.pb.h ${stem}.grpc.pb.cc
  COMMAND ${CMAKE_COMMAND} -E make_directory ${out}
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${out} --grpc_out=${out}
          --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin> ${proto}
  DEPENDS ${proto}
  COMMENT "Generating C++ from proto/"
  VERBATIM)

add_library(raftly_proto STATIC ${stem}.pb.cc ${stem}.pb.h)
# SYSTEM silences the compiler's warnings about the generated headers.
target_include_directories(raftly_proto SYSTEM PUBLIC $<BUILD_INTERFACE:${out}>)
target_link_libraries(raftly_proto PUBLIC protobuf::libprotobuf)

add_library(raftly_proto_grpc STATIC ${stem}.grpc.pb.cc ${stem}.grpc.pb.h)
target_link_libraries(raftly_proto_grpc PUBLIC raftly_proto gRPC::grpc++)
add_dependencies(raftly_proto_grpc raftly_proto)

# Generated code is compiled without Raftly's warning flags.
get_target_property(options raftly_proto COMPILE_OPTIONS)
list(FILTER options EXCLUDE REGEX "^-W")
set_target_properties(raftly_proto raftly_proto_grpc PROPERTIES COMPILE_OPTIONS "${options}")
