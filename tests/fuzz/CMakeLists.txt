# The fuzz targets. fuzz_test runs their known inputs as a normal test. With the preset `fuzz` (`tools/fuzz.sh`), each
# target is also built as a libFuzzer program, fuzz_<target>.
add_library(raftly_fuzz_targets STATIC
  command.cc experiment.cc http.cc json.cc node.cc peers.cc settings.cc snapshot.cc wal.cc
  ../core/support/core_checker.cc ../core/support/driver.cc ../core/support/notation.cc)
target_link_libraries(raftly_fuzz_targets PUBLIC raftly_lab raftly_server_lib raftly_grpc)

raftly_test(fuzz_test
  SOURCES replay_test.cc
  LIBS raftly_fuzz_targets)

add_executable(write_seeds EXCLUDE_FROM_ALL write_seeds.cc)
target_link_libraries(write_seeds PRIVATE raftly_fuzz_targets)

if(RAFTLY_SANITIZE MATCHES fuzzer)
  add_custom_target(fuzzers DEPENDS write_seeds)
  foreach(target Command Experiment Http Json Node Peers Settings Snapshot Wal)
    string(TOLOWER ${target} name)
    add_executable(fuzz_${name} EXCLUDE_FROM_ALL libfuzzer.cc)
    target_compile_definitions(fuzz_${name} PRIVATE RAFTLY_FUZZ_TARGET=Fuzz${target})
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    target_link_libraries(fuzz_${name} PRIVATE raftly_fuzz_targets)
    add_dependencies(fuzzers fuzz_${name})
  endforeach()
endif()
