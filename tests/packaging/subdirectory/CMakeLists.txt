# A project that contains a copy of Raftly. library_test.py provides the folder `raftly` and the file main.cc.
cmake_minimum_required(VERSION 3.25)
project(program LANGUAGES CXX)

add_subdirectory(raftly)
add_executable(program main.cc)
target_link_libraries(program PRIVATE raftly::${COMPONENT})
