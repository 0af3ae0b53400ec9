# Experiments, and the traces of their runs.
add_library(raftly_trace STATIC
  beliefs.cc experiment.cc replayed_cluster.cc result.cc simplifications.cc trace.cc trace_event.cc trace_fields.cc
  wording.cc)
target_link_libraries(raftly_trace PUBLIC raftly_sim $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
                                   PRIVATE raftly_json absl::strings absl::str_format)
