# Tells what happened in a trace, shrinks failures, and writes them as pages.
file(GLOB page_parts CONFIGURE_DEPENDS page.html ../../web/dist/assets/lab-*.css ../../web/dist/assets/lab-*.js)
raftly_embed(${CMAKE_CURRENT_BINARY_DIR}/page_parts.cc HEADER chaos/story/page_file.h FUNCTION PageParts
             ROOT ${CMAKE_CURRENT_SOURCE_DIR} FILES ${page_parts})
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/page_parts.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_library(raftly_story STATIC
  comparison.cc document.cc narrate_clients.cc narrate_elections.cc narrate_faults.cc narrate_logs.cc narration.cc
  page_file.cc plain_findings.cc service_checks.cc shortening.cc shrink.cc spans.cc story.cc
  ${CMAKE_CURRENT_BINARY_DIR}/page_parts.cc)
target_link_libraries(raftly_story PUBLIC raftly_trace PRIVATE raftly_json absl::strings absl::str_format)
