# Lists the libraries that each component of Raftly needs. Raftly's build and find_package(raftly) both read this file.
set(raftly_core_NEEDS "")
set(raftly_raft_NEEDS Threads absl ZLIB isal)
set(raftly_grpc_NEEDS ${raftly_raft_NEEDS} OpenSSL Protobuf gRPC)
set(raftly_simulator_NEEDS ${raftly_raft_NEEDS})
set(raftly_client_NEEDS Threads absl OpenSSL httplib)

# raftly_find(<missing> <library>…) looks for libraries, and stores the names of the missing ones in a variable.
macro(raftly_find missing)
  set(${missing} "")
  foreach(library ${ARGN})
    if(library STREQUAL "isal" OR library STREQUAL "httplib")
      find_package(PkgConfig QUIET)
    endif()
    if(library STREQUAL "isal" AND PkgConfig_FOUND)
      pkg_check_modules(isal QUIET IMPORTED_TARGET libisal)
    elseif(library STREQUAL "httplib" AND PkgConfig_FOUND)
      # The pkg-config file of cpp-httplib has the preprocessor definitions that the library was built with. Raftly must
      # use the same definitions, because they change the layout of the library's classes.
      pkg_check_modules(httplib QUIET IMPORTED_TARGET cpp-httplib)
    elseif(NOT library MATCHES "^(isal|httplib)$")
      find_package(${library} QUIET)
    endif()
    if(NOT ${library}_FOUND)
      list(APPEND ${missing} ${library})
    endif()
  endforeach()
endmacro()
