# The public class raftly::Node, with real threads, files and connections.
raftly_test(library_node_test
  SOURCES cluster.cc journal.cc differences_test.cc disk_state_test.cc faults_test.cc members_test.cc offline_test.cc
          requests_test.cc stop_test.cc user_code_test.cc ../support/certificates.cc
  LIBS raftly_library raftly_raft raftly_link test_cluster OpenSSL::Crypto absl::strings)
add_dependencies(library_node_test raftly-server)
