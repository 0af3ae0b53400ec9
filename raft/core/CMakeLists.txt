# The Raft protocol. Depends only on the standard library.
add_library(raftly_core STATIC
  admission.cc election.cc leadership_transfer.cc log.cc membership.cc message_validation.cc persistent_state.cc progress.cc
  progress_tracker.cc protections.cc raft_core.cc reads.cc replication.cc send_window.cc snapshot.cc types.cc)
target_link_libraries(raftly_core PUBLIC raftly_options)
