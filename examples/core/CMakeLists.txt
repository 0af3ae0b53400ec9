cmake_minimum_required(VERSION 3.25)
project(core LANGUAGES CXX)

find_package(raftly 0.1 REQUIRED COMPONENTS core)
add_executable(core main.cc)
target_link_libraries(core PRIVATE raftly::core)
