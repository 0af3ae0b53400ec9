cmake_minimum_required(VERSION 3.25)
project(client LANGUAGES CXX)

find_package(raftly 0.1 REQUIRED COMPONENTS client)
add_executable(client main.cc)
target_link_libraries(client PRIVATE raftly::client)
