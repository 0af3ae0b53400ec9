# RPCs between nodes. The library raftly_transport needs neither gRPC nor protobuf, and the simulator links only that.
if(RAFTLY_BUILD_RAFT)
  add_library(raftly_transport STATIC inmem_transport.cc network_proxy.cc network_rules.cc open_calls.cc)
  target_link_libraries(raftly_transport PUBLIC raftly_env PRIVATE absl::strings absl::str_format)
endif()

if("node" IN_LIST RAFTLY_COMPONENTS)
  add_subdirectory(grpc)
endif()
