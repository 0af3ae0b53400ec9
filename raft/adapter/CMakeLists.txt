# Connects an application's state machine to a node: batches, request ids and files.
add_library(raftly_adapter STATIC adapter.cc envelope.cc file_storage.cc request_table.cc)
target_link_libraries(raftly_adapter PUBLIC raftly_storage PRIVATE absl::inlined_vector absl::strings)
