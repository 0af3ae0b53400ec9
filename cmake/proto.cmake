# Generates C++ from proto/: raftly_proto (the messages) and raftly_proto_grpc (the service).
#
# Does not use protobuf_generate(), because CMake 3.25 puts the output for files in subdirectories in the wrong place.
set(out ${PROJECT_BINARY_DIR}/generated)
set(messages ${out}/proto/raftly_messages)
set(service ${out}/proto/raftly_service)
set(messages_proto ${PROJECT_SOURCE_DIR}/proto/raftly_messages.proto)
set(service_proto ${PROJECT_SOURCE_DIR}/proto/raftly_service.proto)

add_custom_command(
  OUTPUT ${messages}.pb.h ${messages}.pb.cc ${service}.pb.h ${service}.pb.cc ${service}.grpc.pb.h ${service}.grpc.pb.cc
  COMMAND ${CMAKE_COMMAND} -E make_directory ${out}
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${out} ${messages_proto} ${service_proto}
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --grpc_out=${out}
          --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin> ${service_proto}
  COMMAND ${CMAKE_COMMAND} -DSTEM=${service} -P ${CMAKE_CURRENT_LIST_DIR}/proto_namespace.cmake
  DEPENDS ${messages_proto} ${service_proto} ${CMAKE_CURRENT_LIST_DIR}/proto_namespace.cmake
  COMMENT "Generating C++ from proto/"
  VERBATIM)

add_library(raftly_proto STATIC ${messages}.pb.cc ${messages}.pb.h)
# SYSTEM silences the compiler's warnings about the generated headers.
target_include_directories(raftly_proto SYSTEM PUBLIC $<BUILD_INTERFACE:${out}>)
target_link_libraries(raftly_proto PUBLIC protobuf::libprotobuf)

add_library(raftly_proto_grpc STATIC ${service}.grpc.pb.cc ${service}.grpc.pb.h)
target_link_libraries(raftly_proto_grpc PUBLIC raftly_proto gRPC::grpc++)
add_dependencies(raftly_proto_grpc raftly_proto)

# Only tests link the service's descriptor. It registers the name raft.RaftService for the whole process, and an
# application may have a service of that name.
add_library(raftly_proto_descriptor OBJECT EXCLUDE_FROM_ALL ${service}.pb.cc)
target_link_libraries(raftly_proto_descriptor PUBLIC raftly_proto)
add_dependencies(raftly_proto_descriptor raftly_proto)

# Generated code is compiled without Raftly's warning flags.
get_target_property(options raftly_proto COMPILE_OPTIONS)
list(FILTER options EXCLUDE REGEX "^-W")
set_target_properties(raftly_proto raftly_proto_grpc raftly_proto_descriptor PROPERTIES COMPILE_OPTIONS "${options}")
