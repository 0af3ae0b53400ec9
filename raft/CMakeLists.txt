# The Raft library, on which the transport and the server are built.
add_subdirectory(core)
add_subdirectory(env)
add_subdirectory(json)
add_subdirectory(storage)
add_subdirectory(node)

add_library(raft INTERFACE)
target_link_libraries(raft INTERFACE raftly_node raftly_storage raftly_env raftly_core)
