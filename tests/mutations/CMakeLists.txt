# Mutation tests. They switch off one safety rule at a time, run other test binaries or the simulator, and check that
# these detect the missing rule.
add_library(raftly_mutations STATIC run_mutation.cc mutations.cc ../support/process.cc)
target_link_libraries(raftly_mutations PUBLIC raftly_core absl::strings)
target_compile_definitions(raftly_mutations PRIVATE RAFTLY_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")

add_executable(mutants main.cc)
target_link_libraries(mutants PRIVATE raftly_mutations absl::str_format)

raftly_test(mutations_test SOURCES mutations_test.cc LIBS raftly_mutations)
add_dependencies(raftly_mutations chaos_test core_test lab_test node_test slow_links_test storage_test raftly-sim)
