# Tests of the Raft core without I/O: one for each rule of the paper, recorded transcripts, and random runs.
raftly_test(core_test
  SOURCES replication/append_test.cc elections/candidate_test.cc replication/catch_up_test.cc elections/check_quorum_test.cc replication/commit_test.cc
          membership/configuration_history_test.cc support/core_checker.cc support/driver.cc replication/durability_test.cc evidence_test.cc
          elections/leadership_transfer_test.cc replication/log_test.cc membership/membership_incidents_test.cc membership/membership_test.cc memory_test.cc
          support/message_fuzzer.cc message_fuzzer_test.cc message_validation_test.cc elections/new_directory_test.cc support/notation.cc
          replication/pace_test.cc persistent_state_test.cc elections/pre_vote_test.cc replication/progress_test.cc replication/progress_tracker_test.cc
          random_walk_test.cc replication/read_only_test.cc replication/read_test.cc membership/removal_test.cc repair_test.cc replication/send_window_test.cc
          replication/sizes_test.cc slow_disk_test.cc slow_network_test.cc replication/snapshot_receiver_test.cc replication/snapshot_test.cc corrupt_data_test.cc
          space_test.cc support/transcript.cc transcript_test.cc support/virtual_cluster.cc elections/vote_test.cc membership/admission_test.cc
  LIBS raftly_core absl::strings)
