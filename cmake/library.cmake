# Makes the libraries available to other projects as targets such as raftly::core and raftly::raft.
include(CMakePackageConfigHelpers)

# raftly_export(<component> TARGETS <target>… HEADERS <pattern>…) installs a component if the build contains it.
# Other projects link the first target. The remaining targets are its parts.
function(raftly_export component)
  cmake_parse_arguments(ARG "" "" "TARGETS;HEADERS" ${ARGN})
  if(NOT component IN_LIST RAFTLY_COMPONENTS)
    return()
  endif()
  list(GET ARG_TARGETS 0 target)
  add_library(raftly::${component} ALIAS ${target})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${component})
  set(exported_targets ${exported_targets} ${ARG_TARGETS} PARENT_SCOPE)
  file(GLOB headers RELATIVE ${PROJECT_SOURCE_DIR} ${ARG_HEADERS})
  set(exported_headers ${exported_headers} ${headers} PARENT_SCOPE)
endfunction()

set(exported_targets "")
set(exported_headers "")
raftly_export(core TARGETS raftly_core raftly_options HEADERS base/check.h base/time.h raft/core/*.h)
raftly_export(raft
  TARGETS raftly_raft raftly_node raftly_repair raftly_membership raftly_state raftly_storage raftly_env raftly_base
          raftly_json raftly_os raftly_transport
  HEADERS base/big_endian.h base/checksum.h base/clock.h base/mutex.h base/os/os.h raft/env/*.h raft/storage/*.h
          raft/storage/wal/*.h raft/state/*.h raft/membership/*.h raft/repair/*.h raft/node/*.h transport/*.h)
raftly_export(grpc TARGETS raftly_grpc raftly_listener raftly_proto raftly_proto_grpc raftly_tls
  HEADERS base/net/tls_files.h transport/grpc/grpc_acceptor.h transport/grpc/grpc_credentials.h
          transport/grpc/grpc_limits.h transport/grpc/grpc_resolver.h transport/grpc/grpc_transport.h
          transport/grpc/grpc_versions.h transport/grpc/peer_probe.h)
raftly_export(client TARGETS raftly_client raftly_http_client raftly_url raftly_json raftly_os raftly_tls
  HEADERS server/client/raftly_client.h)
raftly_export(simulator TARGETS raftly_simulator raftly_story raftly_trace raftly_sim raftly_checkers raftly_sim_env
  HEADERS include/raftly/sim/*.h)

# A project that includes Raftly with add_subdirectory installs only its own files.
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

list(REMOVE_DUPLICATES exported_targets)
install(TARGETS ${exported_targets} EXPORT raftly ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/raftly COMPONENT library)
foreach(header IN LISTS exported_headers)
  cmake_path(GET header PARENT_PATH folder)
  string(REGEX REPLACE "^include/raftly/" "" folder ${folder})
  install(FILES ${header} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/raftly/${folder} COMPONENT library)
endforeach()
add_custom_target(library)
add_dependencies(library ${exported_targets})

# Until version 1.0, the C++ interfaces may change with each minor version.
write_basic_package_version_file(raftly-config-version.cmake COMPATIBILITY SameMinorVersion)
install(EXPORT raftly NAMESPACE raftly:: FILE raftly-targets.cmake DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/raftly
        COMPONENT library)
install(FILES cmake/components.cmake cmake/raftly-config.cmake ${PROJECT_BINARY_DIR}/raftly-config-version.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/raftly COMPONENT library)
