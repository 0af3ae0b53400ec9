# The write-ahead log, snapshots, and the file that says which node and cluster a data directory belongs to.
add_library(raftly_storage STATIC
  address_changes.cc data_directory.cc identity.cc member_addresses.cc members.cc node_id.cc snapshot_format.cc
  snapshot_store.cc
  wal/entry_offset_index.cc wal/entry_reader.cc wal/log_end.cc wal/log_repair.cc wal/segment_writer.cc wal/segments.cc
  wal/wal.cc wal/wal_record.cc wal/wal_recovery.cc)
target_link_libraries(raftly_storage PUBLIC raftly_address raftly_env absl::span PRIVATE absl::strings raftly_json)
