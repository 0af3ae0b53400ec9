raftly_test(scenarios_test
  SOURCES crashable_files_test.cc evidence_test.cc injector_test.cc scenarios_test.cc
  LIBS raftly_scenario)
raftly_test(scenarios_real_test SOURCES scenarios_real_test.cc LIBS raftly_scenario)
