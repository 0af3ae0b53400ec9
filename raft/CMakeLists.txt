# The Raft library, on which the transport and the server are built.
add_subdirectory(core)
if(RAFTLY_BUILD_RAFT)
  add_subdirectory(env)
  add_subdirectory(storage)
  add_subdirectory(adapter)
  add_subdirectory(state)
  add_subdirectory(membership)
  add_subdirectory(repair)
  add_subdirectory(node)

  add_library(raftly_raft INTERFACE)
  target_link_libraries(raftly_raft INTERFACE raftly_node raftly_adapter raftly_transport)
endif()
