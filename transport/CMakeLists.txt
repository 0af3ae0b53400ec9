# RPCs between nodes. The library raftly_transport needs neither gRPC nor protobuf, and the simulator links only that.
if("raft" IN_LIST RAFTLY_COMPONENTS)
  add_library(raftly_transport STATIC inmem_transport.cc network_proxy.cc network_rules.cc open_calls.cc)
  target_link_libraries(raftly_transport PUBLIC raftly_env PRIVATE absl::strings absl::str_format)
endif()

# TLS certificates, for peer connections and for HTTPS.
if(RAFTLY_BUILD_PROGRAMS OR "grpc" IN_LIST RAFTLY_COMPONENTS OR "client" IN_LIST RAFTLY_COMPONENTS)
  add_library(raftly_tls STATIC tls_files.cc)
  target_link_libraries(raftly_tls PUBLIC raftly_options absl::status absl::statusor OpenSSL::SSL PRIVATE absl::strings)
endif()

# Listening sockets, for peer connections and for HTTP.
if(RAFTLY_BUILD_PROGRAMS OR "grpc" IN_LIST RAFTLY_COMPONENTS)
  add_library(raftly_listener STATIC listener.cc port_owner.cc)
  target_link_libraries(raftly_listener PUBLIC raftly_options absl::status absl::statusor
                                        PRIVATE raftly_os absl::strings absl::str_format)
endif()

if(NOT "grpc" IN_LIST RAFTLY_COMPONENTS)
  return()
endif()
include(${PROJECT_SOURCE_DIR}/cmake/proto.cmake)

add_library(raftly_grpc STATIC append_encoder.cc grpc_acceptor.cc grpc_credentials.cc grpc_peer_stream.cc grpc_client.cc grpc_server.cc grpc_resolver.cc grpc_transport.cc grpc_versions.cc peer_probe.cc wire.cc)
if(RAFTLY_SANITIZE MATCHES thread)
  # tsan_grpc.cc overrides some libgrpc functions to prevent false ThreadSanitizer reports. --undefined forces the
  # linker to include these overrides, which it would otherwise drop as unused.
  target_sources(raftly_grpc PRIVATE tsan_grpc.cc)
  target_link_options(raftly_grpc INTERFACE LINKER:--undefined=grpc_completion_queue_next)
endif()
target_link_libraries(raftly_grpc PUBLIC raftly_env raftly_os raftly_proto raftly_tls PRIVATE raftly_listener raftly_proto_grpc raftly_storage absl::strings)
if(TARGET absl::log_initialize)
  target_link_libraries(raftly_grpc PRIVATE absl::log_globals absl::log_initialize absl::log_sink_registry)
endif()
