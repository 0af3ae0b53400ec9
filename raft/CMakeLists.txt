# The Raft library, on which the transport and the server are built.
add_subdirectory(core)
if("raft" IN_LIST RAFTLY_COMPONENTS)
  add_subdirectory(env)
  add_subdirectory(storage)
  add_subdirectory(state)
  add_subdirectory(membership)
  add_subdirectory(repair)
  add_subdirectory(node)

  add_library(raftly_raft INTERFACE)
  target_link_libraries(raftly_raft INTERFACE raftly_node raftly_transport)
endif()
