# Records runs of the simulator for `make conformance`, which checks them against the TLA+ specification.
add_executable(record_steps record_steps.cc)
target_link_libraries(record_steps PRIVATE raftly_lab)
