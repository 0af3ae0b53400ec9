cmake_minimum_required(VERSION 3.25)
project(sqlite LANGUAGES CXX)

find_package(raftly 0.1 REQUIRED COMPONENTS node simulator)
find_package(SQLite3 REQUIRED)

set(machine database.cc sql_machine.cc storage_vfs.cc)

add_executable(sql-node main.cc ${machine})
target_link_libraries(sql-node PRIVATE raftly::node SQLite::SQLite3 absl::strings)

add_executable(sql-sim simulate.cc ${machine})
target_link_libraries(sql-sim PRIVATE raftly::simulator SQLite::SQLite3 absl::strings)
