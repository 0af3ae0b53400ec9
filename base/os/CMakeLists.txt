# The calls that differ between operating systems. The two variants have one header, so the choice needs only a relink.
if(CMAKE_SYSTEM_NAME STREQUAL Linux AND NOT RAFTLY_PORTABLE)
  add_library(raftly_os STATIC common.cc linux.cc)
else()
  add_library(raftly_os STATIC common.cc portable.cc)
endif()
target_link_libraries(raftly_os PUBLIC raftly_options PRIVATE Threads::Threads)

# Tests that link these objects run the portable variant, whichever variant the programs use.
add_library(raftly_os_portable OBJECT EXCLUDE_FROM_ALL common.cc portable.cc)
target_link_libraries(raftly_os_portable PRIVATE raftly_options)
