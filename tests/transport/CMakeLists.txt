raftly_test(transport_test
  SOURCES inmem_transport_test.cc network_proxy_test.cc network_rules_test.cc open_calls_test.cc
  LIBS raftly_transport)

# The gRPC tests have their own binary, because they need a special ThreadSanitizer option (set below) that ignores the
# uninstrumented gRPC library.
raftly_test(grpc_test PORTABLE_TOO
  SOURCES grpc_acceptor_test.cc grpc_peer_stream_test.cc grpc_tls_test.cc grpc_transport_test.cc grpc_resolver_test.cc wire_fields_test.cc wire_test.cc
          ../support/certificates.cc
  LIBS raftly_grpc raftly_listener raftly_proto_grpc test_cluster OpenSSL::Crypto)
set_tests_properties(grpc_test PROPERTIES ENVIRONMENT TSAN_OPTIONS=ignore_noninstrumented_modules=1)

raftly_test(grpc_link_test SOURCES grpc_link_test.cc LIBS raftly_grpc raftly_link)
set_tests_properties(grpc_link_test PROPERTIES ENVIRONMENT TSAN_OPTIONS=ignore_noninstrumented_modules=1)

raftly_test(grpc_corruption_test SOURCES grpc_corruption_test.cc LIBS raftly_grpc raftly_proto_grpc)
set_tests_properties(grpc_corruption_test PROPERTIES ENVIRONMENT TSAN_OPTIONS=ignore_noninstrumented_modules=1)
