# Checks that the source files follow the project's own rules.
raftly_test(style_test SOURCES links_test.cc messages.cc messages_test.cc source_rules.cc source_rules_test.cc threats_test.cc tree_rules.cc tree_test.cc examples_test.cc LIBS raftly_options)
