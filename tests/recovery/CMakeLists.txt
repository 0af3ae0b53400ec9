# Starts a node's real recovery on small data directories, with every combination of damages.
raftly_test(recovery_test
  SOURCES damage_combinations_test.cc directory.cc history.cc layout.cc oracle.cc
  LIBS raftly_node raftly_sim_env ZLIB::ZLIB)
