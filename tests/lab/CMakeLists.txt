raftly_test(lab_test
  SOURCES catalogue_test.cc experiment_test.cc experiment_runner_test.cc members_test.cc serve_test.cc shrink_test.cc swarm_test.cc terminal_test.cc ../support/process.cc
          hashes_test.cc ../../lab/engine/hashes.cc story_test.cc verdicts_test.cc grading_test.cc lessons_test.cc
          teaching_test.cc random_story_test.cc sandbox_test.cc blame_test.cc trace_event_test.cc
  LIBS raftly_lab raftly_lab_cli httplib::httplib absl::strings)
add_dependencies(lab_test raftly-lab raftly-sim)
raftly_python_test(adapter_test.py SLOW)
