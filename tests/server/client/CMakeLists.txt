# Tests the client library against fake servers with predefined responses. tests/cluster uses real servers.
raftly_test(client_test SOURCES command_line_test.cc failover_test.cc members_test.cc requests_test.cc retry_test.cc scripted_server.cc
                                connections_test.cc follow_test.cc held_lease_test.cc watch_test.cc ../../support/certificates.cc ../../support/process.cc
            LIBS raftly::client raftly_client_cli raftly_json raftly_env absl::status absl::statusor OpenSSL::SSL)

# Tests the Python client against fake servers and against a real cluster, and the reader in docs/formats.md.
foreach(test scripted connections lease lock values cluster follow waits service formats examples)
  raftly_python_test(python/${test}_test.py)
endforeach()
