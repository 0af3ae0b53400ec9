# Builds the examples here too, so that their tests need no installation. tests/packaging builds them as users do.
set(examples ${PROJECT_SOURCE_DIR}/examples)

add_executable(counter ${examples}/counter/main.cc)
target_link_libraries(counter PRIVATE raftly::node)
add_executable(bank-sim ${examples}/bank/main.cc)
target_link_libraries(bank-sim PRIVATE raftly::simulator)
add_executable(sessions-sim ${examples}/sessions/main.cc)
target_link_libraries(sessions-sim PRIVATE raftly::simulator)

add_library(example_sql STATIC
  ${examples}/sqlite/database.cc ${examples}/sqlite/sql_machine.cc ${examples}/sqlite/storage_vfs.cc)
target_link_libraries(example_sql PUBLIC raftly_options SQLite::SQLite3 absl::statusor absl::strings)
add_executable(sql-node ${examples}/sqlite/main.cc)
target_link_libraries(sql-node PRIVATE example_sql raftly::node)
add_executable(sql-sim ${examples}/sqlite/simulate.cc)
target_link_libraries(sql-sim PRIVATE example_sql raftly::simulator)

raftly_test(sql_machine_test SOURCES sql_machine_test.cc LIBS example_sql raftly_adapter)
raftly_test(sql_simulation_test SOURCES sql_simulation_test.cc LIBS example_sql raftly::simulator)
raftly_test(several_files_test SOURCES several_files_test.cc LIBS raftly::simulator absl::strings absl::str_format)
raftly_python_test(sql_cluster_test.py SLOW)
