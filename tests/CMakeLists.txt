# The test folders mirror the source tree. Each folder builds its own test binary and lists its own files.

# Compile the tests with -O1, because GoogleTest's macros take 50% longer with -O2. The code under test is unaffected.
add_compile_options($<$<CONFIG:RelWithDebInfo,Release>:-O1>)

# The seconds after which ctest ends a program that hangs. A busy machine must not reach this limit. Sanitizers make the
# simulations about ten times as slow.
set(hang_timeout 1800)
if(RAFTLY_SANITIZE)
  set(hang_timeout 7200)
endif()

# These programs keep a processor busy. All others mostly wait, for timeouts, disks and other processes. tools/test.sh
# runs one computing program per processor, and several waiting programs beside them.
set(computing_programs application_test chaos_test core_test disk_application_test failed_syncs_test fuzz_test lab_test
                       mutations_test python_adapter_test recovery_test restores_test runner_test scenarios_test
                       slow_links_test sql_simulation_test storage_test style_test)

# These programs are not optimized at all, which compiles faster still. The linker also gives their copies of templates
# to the code under test, so a program that computes much would lose more time than it saves.
set(unoptimized_programs "^(cluster.*|api|client|core|env|grpc.*|http|library_node|load|metrics|node_parts|transport)_test$")

# `make test-short` builds and runs only these programs. None of them needs the simulator.
set(short_programs cluster_test core_test grpc_test kv_test node_test storage_test transport_test)
add_custom_target(short_tests)

# Long programs run in several shards. GoogleTest deals the tests of a program out to its shards in turn.
set(shards_of_cluster_chaos_test 2)
set(shards_of_cluster_health_test 3)
set(shards_of_cluster_recovery_test 2)
set(shards_of_cluster_security_test 2)
set(shards_of_cluster_test 2)
set(shards_of_lab_test 2)
set(shards_of_library_node_test 6)
set(shards_of_mutations_test 3)
set(shards_of_storage_test 2)

# raftly_add_entry(<entry> <program> <command>…) adds a ctest entry that runs a test program, or one shard of it.
function(raftly_add_entry entry program)
  if(program IN_LIST computing_programs)
    # With a lower priority, the program does not delay the servers of other tests beyond their timeouts.
    add_test(NAME ${entry} COMMAND nice -n 5 ${ARGN})
    set(resource computing)
  else()
    add_test(NAME ${entry} COMMAND ${ARGN})
    set(resource waiting)
  endif()
  set_tests_properties(${entry} PROPERTIES TIMEOUT ${hang_timeout} RESOURCE_GROUPS ${resource}:1)
  if(program IN_LIST short_programs)
    set_tests_properties(${entry} PROPERTIES LABELS short)
    add_dependencies(short_tests ${program})
  endif()
endfunction()

# raftly_add_program(<program>) adds the ctest entries of a GoogleTest binary: <program>, or <program>.1 and so on.
function(raftly_add_program program)
  # The release check runs the exhaustive tests.
  set(command $<TARGET_FILE:${program}> --gtest_filter=-Exhaustive*)
  set(shards ${shards_of_${program}})
  if(NOT shards)
    raftly_add_entry(${program} ${program} ${command})
    return()
  endif()
  foreach(shard RANGE 1 ${shards})
    set(entry ${program}.${shard})
    math(EXPR index "${shard} - 1")
    raftly_add_entry(${entry} ${program} ${command}
                     --gtest_output=xml:${PROJECT_BINARY_DIR}/test-reports/${entry}.xml)
    # The cost makes ctest start the shards first, so that the short programs fill the gaps at the end.
    set_tests_properties(${entry} PROPERTIES COST 1000
                                             ENVIRONMENT "GTEST_TOTAL_SHARDS=${shards};GTEST_SHARD_INDEX=${index}")
  endforeach()
endfunction()

# raftly_test(<name> [PORTABLE_TOO] SOURCES … LIBS …) adds a GoogleTest binary, and its ctest entries.
# `make test` counts the individual tests.
# PORTABLE_TOO links the same tests a second time, as <name>_portable, with the variant of base/os that macOS uses.
function(raftly_test name)
  cmake_parse_arguments(ARG "PORTABLE_TOO" "" "SOURCES;LIBS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_compile_definitions(${name} PRIVATE RAFTLY_TEST_SOURCE_DIR="${CMAKE_CURRENT_SOURCE_DIR}"
                                             RAFTLY_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  if(name MATCHES "${unoptimized_programs}" AND NOT RAFTLY_SANITIZE)
    target_compile_options(${name} PRIVATE -O0 -U_FORTIFY_SOURCE)
  endif()
  set(programs ${name})
  if(ARG_PORTABLE_TOO AND NOT RAFTLY_PORTABLE)
    add_executable(${name}_portable $<TARGET_OBJECTS:${name}> $<TARGET_OBJECTS:raftly_os_portable>)
    set_target_properties(${name}_portable PROPERTIES LINKER_LANGUAGE CXX)
    list(APPEND programs ${name}_portable)
  endif()
  foreach(program IN LISTS programs)
    target_link_libraries(${program} PRIVATE ${ARG_LIBS} GTest::gmock_main)
    raftly_add_program(${program})
  endforeach()
endfunction()

# raftly_python_test(<file> [SLOW]) adds a test program in Python, which may import server/client/python/support.py.
# ctest starts a SLOW one early.
function(raftly_python_test file)
  cmake_path(GET file STEM name)
  raftly_add_entry(python_${name} python_${name} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  set(environment RAFTLY_BIN_DIR=${CMAKE_RUNTIME_OUTPUT_DIRECTORY} PYTHONDONTWRITEBYTECODE=1
                  PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/server/client/python)
  set_tests_properties(python_${name} PROPERTIES ENVIRONMENT "${environment}")
  if(SLOW IN_LIST ARGN)
    set_tests_properties(python_${name} PROPERTIES COST 2000)
  endif()
endfunction()

# tools/test.sh and tests/platforms/macos.sh also name the folders that every system builds.
set(folders core chaos chaos/runner scenarios)
# Some tests in the other folders watch and disturb processes with means that only Linux has.
if(CMAKE_SYSTEM_NAME STREQUAL Linux)
  list(APPEND folders base env storage recovery node transport library server lab bench cluster compatibility examples
                      fuzz mutations packaging style tla)
endif()
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
endforeach()
