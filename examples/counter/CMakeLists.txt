cmake_minimum_required(VERSION 3.25)
project(counter LANGUAGES CXX)

find_package(raftly 0.1 REQUIRED COMPONENTS node)
add_executable(counter main.cc)
target_link_libraries(counter PRIVATE raftly::node)
