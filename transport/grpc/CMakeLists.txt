# The transport for real networks.
include(${PROJECT_SOURCE_DIR}/cmake/proto.cmake)

add_library(raftly_grpc STATIC append_encoder.cc grpc_acceptor.cc grpc_credentials.cc grpc_errors.cc grpc_peer_stream.cc grpc_client.cc grpc_server.cc grpc_resolver.cc grpc_transport.cc grpc_versions.cc message_checksums.cc peer_probe.cc request_parser.cc wire.cc)
if(RAFTLY_SANITIZE MATCHES thread)
  # tsan_grpc.cc overrides some libgrpc functions to prevent false ThreadSanitizer reports. --undefined forces the
  # linker to include these overrides, which it would otherwise drop as unused.
  target_sources(raftly_grpc PRIVATE tsan_grpc.cc)
  target_link_options(raftly_grpc INTERFACE LINKER:--undefined=grpc_completion_queue_next)
endif()
target_link_libraries(raftly_grpc PUBLIC raftly_address raftly_env raftly_os raftly_proto raftly_tls PRIVATE raftly_listener raftly_proto_grpc raftly_base absl::strings)
if(TARGET absl::log_initialize)
  target_link_libraries(raftly_grpc PRIVATE absl::log_globals absl::log_initialize absl::log_sink_registry)
endif()
