# The server and its clients. README.md lists which folders may depend on which. The lab and the simulator use parts of
# the server that need neither gRPC nor cpp-httplib.
if(RAFTLY_BUILD_PROGRAMS OR "client" IN_LIST RAFTLY_COMPONENTS)
  add_subdirectory(http)
endif()
if("client" IN_LIST RAFTLY_COMPONENTS)
  add_subdirectory(client)
endif()
if(RAFTLY_BUILD_PROGRAMS)
  add_subdirectory(kv)
  add_subdirectory(api)
  add_subdirectory(app)
endif()
