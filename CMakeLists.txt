cmake_minimum_required(VERSION 3.25)
project(raftly VERSION 0.1.0 LANGUAGES CXX)

include(cmake/options.cmake)
include(cmake/dependencies.cmake)
include(cmake/embed.cmake)

# The folders are listed from the lowest architectural layer to the highest (see raft/README.md).
add_subdirectory(raft)
add_subdirectory(transport)
add_subdirectory(server)
foreach(folder chaos scenarios lab bench)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

# Keep clang-tidy quiet about generated code, by giving the build directory a configuration with almost no checks.
file(WRITE ${CMAKE_BINARY_DIR}/.clang-tidy "Checks: '-*,misc-definitions-in-headers'\n")

# Skip the tests if another project includes this source tree, for example to use the client library.
if(PROJECT_IS_TOP_LEVEL)
  include(CTest)
  if(BUILD_TESTING)
    add_subdirectory(tests)
  endif()
endif()
