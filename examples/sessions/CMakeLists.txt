cmake_minimum_required(VERSION 3.25)
project(sessions LANGUAGES CXX)

find_package(raftly 0.1 REQUIRED COMPONENTS simulator)
add_executable(sessions-sim main.cc)
target_link_libraries(sessions-sim PRIVATE raftly::simulator)
