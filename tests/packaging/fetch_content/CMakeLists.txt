# A project that fetches Raftly. library_test.py provides main.cc, and the project's own headers in include/.
cmake_minimum_required(VERSION 3.25)
project(program LANGUAGES CXX)

include_directories(include)

include(FetchContent)
FetchContent_Declare(raftly SOURCE_DIR ${RAFTLY_SOURCE})
FetchContent_MakeAvailable(raftly)

add_executable(program main.cc)
target_link_libraries(program PRIVATE raftly::${COMPONENT})
