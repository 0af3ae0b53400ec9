# Moves the generated class RaftService from the namespace raft to raftly::pb. Run by proto.cmake.
#
# protoc derives both the namespace and the paths of the calls from the package. The paths must keep the package raft,
# but the namespace raft belongs to the application.
foreach(file ${STEM}.grpc.pb.h ${STEM}.grpc.pb.cc)
  file(READ ${file} code)
  if(NOT code MATCHES "\nnamespace raft {")
    message(FATAL_ERROR "${file} does not open the namespace raft. Adapt this script to your version of gRPC.")
  endif()
  string(REPLACE "\nnamespace raft {" "\nnamespace raftly::pb {" code "${code}")
  file(WRITE ${file} "${code}")
endforeach()
