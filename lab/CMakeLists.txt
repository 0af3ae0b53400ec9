# The failure lab (raftly-lab), which runs experiments in the simulator. Each experiment is a JSON document.
file(GLOB incidents CONFIGURE_DEPENDS incidents/*.json)
raftly_embed(${CMAKE_CURRENT_BINARY_DIR}/incident_files.cc HEADER lab/catalogue.h FUNCTION IncidentFiles
             ROOT ${CMAKE_CURRENT_SOURCE_DIR}/incidents FILES ${incidents})

add_library(raftly_lab STATIC
  ${CMAKE_CURRENT_BINARY_DIR}/incident_files.cc catalogue.cc experiment.cc lab_clients.cc lab_members.cc experiment_runner.cc perfetto.cc shrink.cc terminal.cc trace.cc verdicts.cc
  replayed_cluster.cc comparison.cc document.cc protection_groups.cc service_checks.cc
  narrate_clients.cc narrate_elections.cc narrate_faults.cc narrate_logs.cc narration.cc story.cc trace_fields.cc wording.cc experiment_io.cc
  grading.cc lesson.cc run_report.cc
  plain_findings.cc shortening.cc simplifications.cc)
target_link_libraries(raftly_lab PUBLIC raftly_chaos nlohmann_json::nlohmann_json PRIVATE absl::strings absl::str_format)

# Serves the lab's web page without a cluster, and exports the page as a standalone HTML file.
raftly_embed(${CMAKE_CURRENT_BINARY_DIR}/page_template.cc HEADER lab/page.h FUNCTION PageTemplates
             ROOT ${CMAKE_CURRENT_SOURCE_DIR} FILES ${CMAKE_CURRENT_SOURCE_DIR}/page.html)
add_library(raftly_lab_server STATIC ${CMAKE_CURRENT_BINARY_DIR}/page_template.cc page.cc serve.cc)
target_link_libraries(raftly_lab_server PUBLIC raftly_lab raftly_api PRIVATE absl::strings)

add_executable(raftly-lab main.cc commands.cc)
target_link_libraries(raftly-lab PRIVATE raftly_lab raftly_lab_server absl::strings)
