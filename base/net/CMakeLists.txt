add_library(raftly_address STATIC address.cc)
target_link_libraries(raftly_address PUBLIC raftly_options absl::status absl::statusor PRIVATE absl::strings)

# TLS certificates, for peer connections and for HTTPS.
if(RAFTLY_BUILD_PROGRAMS OR "node" IN_LIST RAFTLY_COMPONENTS OR "client" IN_LIST RAFTLY_COMPONENTS)
  add_library(raftly_tls STATIC tls_files.cc)
  target_link_libraries(raftly_tls PUBLIC raftly_options absl::status absl::statusor OpenSSL::SSL PRIVATE absl::strings)
endif()

# Listening sockets, for peer connections and for HTTP.
if(RAFTLY_BUILD_PROGRAMS OR "node" IN_LIST RAFTLY_COMPONENTS)
  add_library(raftly_listener STATIC listener.cc port_owner.cc)
  target_link_libraries(raftly_listener PUBLIC raftly_address PRIVATE raftly_os absl::strings absl::str_format)
endif()
