raftly_test(chaos_test
  SOURCES checker_test.cc checker_versions_test.cc conditions_test.cc copies_test.cc disk_faults_test.cc kv_machine_test.cc membership_checker_test.cc sim_disk_test.cc sim_network_test.cc simulation_test.cc watch_checker_test.cc exactly_once_checker_test.cc
          integrity_test.cc kv_application_test.cc leases_test.cc stalled_apply_test.cc surviving_data_test.cc violation_test.cc
  LIBS raftly_sim_kv raftly::simulator)
# Both files define helper functions with the same names, so they must not be in one unity build file.
set_source_files_properties(checker_test.cc checker_versions_test.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# This test links no key-value code, which proves that the simulator needs none.
raftly_test(application_test SOURCES application_test.cc application_server_test.cc bootstrap_test.cc search_test.cc
                                   tick_and_stop_test.cc LIBS raftly_sim)

raftly_test(disk_application_test SOURCES disk_application_test.cc LIBS raftly_sim)

raftly_test(slow_links_test SOURCES slow_links_test.cc LIBS raftly_sim_kv)

raftly_test(failed_syncs_test SOURCES failed_syncs_test.cc wal_crashes_test.cc LIBS raftly_sim)
