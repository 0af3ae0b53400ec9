# Tests of the Raft core without I/O: one for each rule of the paper, recorded transcripts, and random runs.
raftly_test(core_test
  SOURCES append_test.cc candidate_test.cc catch_up_test.cc check_quorum_test.cc commit_test.cc
          configuration_history_test.cc core_checker.cc driver.cc durability_test.cc evidence_test.cc
          leadership_transfer_test.cc log_test.cc membership_incidents_test.cc membership_test.cc memory_test.cc
          message_fuzzer.cc message_fuzzer_test.cc message_validation_test.cc new_directory_test.cc notation.cc
          pace_test.cc persistent_state_test.cc pre_vote_test.cc progress_test.cc progress_tracker_test.cc
          random_walk_test.cc read_only_test.cc read_test.cc removal_test.cc repair_test.cc send_window_test.cc
          sizes_test.cc slow_disk_test.cc slow_network_test.cc snapshot_receiver_test.cc snapshot_test.cc corrupt_data_test.cc
          space_test.cc transcript.cc transcript_test.cc virtual_cluster.cc vote_test.cc admission_test.cc
  LIBS raftly_core absl::strings)
