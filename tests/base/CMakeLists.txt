raftly_test(base_test SOURCES checksum_test.cc flags_test.cc json_writer_test.cc json_test.cc sorted_queue_test.cc
            LIBS raftly_base raftly_json absl::strings ZLIB::ZLIB)

raftly_test(listener_test SOURCES listener_test.cc LIBS raftly_listener)
target_link_options(listener_test PRIVATE LINKER:--wrap=setsockopt)
