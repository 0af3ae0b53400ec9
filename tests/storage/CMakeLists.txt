raftly_test(storage_test
  SOURCES identity_test.cc log_end_test.cc log_repair_test.cc reading_test.cc segment_header_test.cc segments_test.cc snapshot_format_test.cc snapshot_store_test.cc wal_crash_test.cc wal_record_test.cc wal_recovery_test.cc wal_test.cc
  LIBS raftly_storage ZLIB::ZLIB)
