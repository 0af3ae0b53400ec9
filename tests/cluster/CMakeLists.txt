# End-to-end tests with real server processes. The binaries under test come from the same build.
add_library(test_cluster STATIC support/test_cluster.cc ../support/process.cc)
target_link_libraries(test_cluster PUBLIC absl::strings raftly_options PRIVATE httplib::httplib nlohmann_json::nlohmann_json
                                                                 Threads::Threads)
target_compile_definitions(test_cluster PRIVATE RAFTLY_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")

raftly_test(cluster_test SOURCES api_test.cc conditions_test.cc flags_test.cc leadership_transfer_test.cc isolation_test.cc resources_test.cc non_member_test.cc watch_test.cc support/event_stream.cc
            LIBS test_cluster nlohmann_json::nlohmann_json)
raftly_python_test(addresses_test.py SLOW)
raftly_python_test(advice_test.py SLOW)
raftly_python_test(client_commands_test.py SLOW)
raftly_python_test(life_test.py SLOW)
raftly_python_test(foreign_response_test.py)
raftly_python_test(input_test.py)
raftly_python_test(settings_test.py)
raftly_test(cluster_start_test SOURCES make_cluster_test.cc programs_test.cc terminal_test.cc LIBS test_cluster)
add_dependencies(cluster_start_test raftly-server raftly-client raftly-lab raftly-sim raftly-scenarios raftly-load)
raftly_test(cluster_recovery_test SOURCES recovery/backup_test.cc recovery/data_directory_test.cc recovery/identity_test.cc recovery/lost_directory_test.cc recovery/remedy_test.cc
                                          recovery/disaster_test.cc recovery/corruption_test.cc
            LIBS test_cluster raftly_repair)
raftly_test(cluster_client_test SOURCES support/adders.cc client_kill_test.cc client_test.cc follow_test.cc wall_clock_test.cc LIBS test_cluster raftly::client absl::status absl::statusor absl::strings)
# A test preloads this library to shift a server's wall clock. It is built without sanitizers, because they may call it
# before they are initialized.
add_library(clock_jump MODULE ../support/clock_jump.cc)
target_link_libraries(clock_jump PRIVATE raftly_options)
set_source_files_properties(../support/clock_jump.cc PROPERTIES COMPILE_OPTIONS -fno-sanitize=all)
target_compile_definitions(cluster_client_test PRIVATE RAFTLY_CLOCK_JUMP="$<TARGET_FILE:clock_jump>")
add_dependencies(cluster_client_test clock_jump)
raftly_test(cluster_membership_test SOURCES support/adders.cc membership_test.cc
            LIBS test_cluster raftly::client nlohmann_json::nlohmann_json absl::status absl::statusor absl::strings)
# Tests preload this library into servers to simulate slow and full disks.
add_library(slow_sync MODULE ../support/slow_sync.cc)
target_link_libraries(slow_sync PRIVATE raftly_options ${CMAKE_DL_LIBS})
# bench/scripts/damage.sh preloads this library to simulate read errors.
add_library(bad_sector MODULE ../support/bad_sector.cc)
target_link_libraries(bad_sector PRIVATE raftly_options)
set_target_properties(bad_sector PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
raftly_test(cluster_crash_test SOURCES recovery/crash_test.cc recovery/disk_full_test.cc recovery/slow_disk_test.cc LIBS test_cluster)
foreach(test cluster_crash_test cluster_recovery_test)
  target_compile_definitions(${test} PRIVATE RAFTLY_SLOW_SYNC="$<TARGET_FILE:slow_sync>")
  add_dependencies(${test} slow_sync)
endforeach()
raftly_test(cluster_control_test SOURCES support/openapi_spec.cc control_plane_test.cc support/event_stream.cc events_test.cc openapi_test.cc
            LIBS test_cluster raftly_server_lib nlohmann_json::nlohmann_json yaml-cpp::yaml-cpp)
raftly_test(cluster_chaos_test SOURCES chaos_effect_test.cc support/event_stream.cc streams_test.cc
            LIBS test_cluster nlohmann_json::nlohmann_json)
raftly_test(cluster_security_test SOURCES support/openapi_spec.cc support/event_stream.cc security/exhaustion_test.cc security/https_test.cc security/peer_tls_test.cc security/roles_test.cc ../support/certificates.cc
            LIBS test_cluster raftly_server_lib nlohmann_json::nlohmann_json yaml-cpp::yaml-cpp OpenSSL::SSL)
target_compile_definitions(cluster_security_test PRIVATE RAFTLY_PYTHON="${Python3_EXECUTABLE}")
foreach(test cluster_membership_test cluster_security_test cluster_test cluster_client_test cluster_recovery_test cluster_crash_test cluster_control_test cluster_chaos_test)
  add_dependencies(${test} raftly-server raftly-client)
endforeach()
raftly_test(cluster_health_test SOURCES support/event_stream.cc health_test.cc health_of_nodes_test.cc recovery/lost_storage_test.cc ../support/certificates.cc
            LIBS test_cluster raftly_link raftly_storage nlohmann_json::nlohmann_json absl::strings OpenSSL::SSL)
target_compile_definitions(cluster_health_test PRIVATE RAFTLY_SLOW_SYNC="$<TARGET_FILE:slow_sync>")
add_dependencies(cluster_health_test raftly-server raftly-client slow_sync)
