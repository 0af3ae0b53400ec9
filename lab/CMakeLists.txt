# The failure lab (raftly-lab), which runs experiments in the simulator. Each experiment is a JSON document.
file(GLOB incidents CONFIGURE_DEPENDS incidents/*.json)
raftly_embed(${CMAKE_CURRENT_BINARY_DIR}/incident_files.cc HEADER lab/catalogue.h FUNCTION IncidentFiles
             ROOT ${CMAKE_CURRENT_SOURCE_DIR}/incidents FILES ${incidents})
file(GLOB page_parts CONFIGURE_DEPENDS page.html ../web/dist/assets/lab-*.css ../web/dist/assets/lab-*.js)
raftly_embed(${CMAKE_CURRENT_BINARY_DIR}/page_parts.cc HEADER lab/page_file.h FUNCTION PageParts
             ROOT ${CMAKE_CURRENT_SOURCE_DIR} FILES ${page_parts})

# Traces, stories, shrinking and pages. raftly::simulator links this library, so it must not use the key-value store.
add_library(raftly_story STATIC
  catalogue.cc comparison.cc document.cc experiment.cc experiment_io.cc page_file.cc replayed_cluster.cc
  shrink.cc trace.cc trace_fields.cc
  narrate_clients.cc narrate_elections.cc narrate_faults.cc narrate_logs.cc narration.cc story.cc wording.cc
  plain_findings.cc shortening.cc simplifications.cc
  ${CMAKE_CURRENT_BINARY_DIR}/incident_files.cc ${CMAKE_CURRENT_BINARY_DIR}/page_parts.cc)
target_link_libraries(raftly_story PUBLIC raftly_sim $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
                                   PRIVATE raftly_json absl::strings absl::str_format)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/page_parts.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
if(NOT RAFTLY_BUILD_PROGRAMS)
  return()
endif()

# Runs experiments with the key-value store.
add_library(raftly_lab STATIC
  experiment_runner.cc kv_trace.cc lab_clients.cc lab_members.cc perfetto.cc service_checks.cc terminal.cc verdicts.cc
  grading.cc lesson.cc run_report.cc)
target_link_libraries(raftly_lab PUBLIC raftly_story raftly_chaos PRIVATE absl::strings absl::str_format)

# Serves the lab's web page without a cluster, and exports the page as a standalone HTML file.
add_library(raftly_lab_server STATIC page.cc serve.cc)
target_link_libraries(raftly_lab_server PUBLIC raftly_lab raftly_web PRIVATE absl::strings)

add_executable(raftly-lab main.cc commands.cc)
target_link_libraries(raftly-lab PRIVATE raftly_lab raftly_lab_server absl::strings)
