# The test folders mirror the source tree. Each folder builds its own test binary and lists its own files.

# Compile the tests with -O1, because GoogleTest's macros take 50% longer with -O2. The code under test is unaffected.
add_compile_options($<$<CONFIG:RelWithDebInfo,Release>:-O1>)

# The seconds after which ctest ends a program that hangs. A busy machine must not reach this limit. Sanitizers make the
# simulations about ten times as slow.
set(hang_timeout 1800)
if(RAFTLY_SANITIZE)
  set(hang_timeout 7200)
endif()

# raftly_test(<name> [SLOW] [PORTABLE_TOO] SOURCES … LIBS …) adds a GoogleTest binary, with one ctest entry for all its tests.
# `make test` counts the individual tests. `make test-short` skips binaries that are marked SLOW.
# PORTABLE_TOO links the same tests a second time, as <name>_portable, with the variant of base/os that macOS uses.
function(raftly_test name)
  cmake_parse_arguments(ARG "SLOW;PORTABLE_TOO" "" "SOURCES;LIBS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_compile_definitions(${name} PRIVATE RAFTLY_TEST_SOURCE_DIR="${CMAKE_CURRENT_SOURCE_DIR}"
                                             RAFTLY_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  set(programs ${name})
  if(ARG_PORTABLE_TOO AND NOT RAFTLY_PORTABLE)
    add_executable(${name}_portable $<TARGET_OBJECTS:${name}> $<TARGET_OBJECTS:raftly_os_portable>)
    set_target_properties(${name}_portable PROPERTIES LINKER_LANGUAGE CXX)
    list(APPEND programs ${name}_portable)
  endif()
  foreach(program IN LISTS programs)
    target_link_libraries(${program} PRIVATE ${ARG_LIBS} GTest::gmock_main)
    add_test(NAME ${program} COMMAND ${program})
    set_tests_properties(${program} PROPERTIES TIMEOUT ${hang_timeout})
    if(ARG_SLOW)
      set_tests_properties(${program} PROPERTIES LABELS slow)
    endif()
  endforeach()
endfunction()

# raftly_python_test(<file>) adds a test program in Python, which may import server/client/python/support.py.
function(raftly_python_test file)
  cmake_path(GET file STEM name)
  add_test(NAME python_${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  set(environment RAFTLY_BIN_DIR=${CMAKE_RUNTIME_OUTPUT_DIRECTORY} PYTHONDONTWRITEBYTECODE=1
                  PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/server/client/python)
  set_tests_properties(python_${name} PROPERTIES TIMEOUT ${hang_timeout} ENVIRONMENT "${environment}")
endfunction()

foreach(folder base core env storage node transport library server chaos chaos/runner lab scenarios bench cluster compatibility
               examples fuzz mutations packaging style tla)
  add_subdirectory(${folder})
endforeach()
