# Makes the components available to other projects: as targets such as raftly::node, and through pkg-config.
include(CMakePackageConfigHelpers)
include(${CMAKE_CURRENT_LIST_DIR}/pkg_config.cmake)

# raftly_collect(<target>) prepends the target and those of Raftly's targets that it links to the list `parts`, in the
# order that a linker needs. It appends the libraries of other projects to the list `foreign`.
function(raftly_collect target)
  get_property(links TARGET ${target} PROPERTY INTERFACE_LINK_LIBRARIES)
  list(FILTER links EXCLUDE REGEX "BUILD_INTERFACE")
  list(TRANSFORM links REPLACE "^\\$<LINK_ONLY:(.*)>$" "\\1")
  foreach(link IN LISTS links)
    if(NOT link MATCHES "^raftly_")
      list(APPEND foreign ${link})
    elseif(NOT link IN_LIST parts)
      raftly_collect(${link})
    endif()
  endforeach()
  list(PREPEND parts ${target})
  return(PROPAGATE parts foreign)
endfunction()

# raftly_export(<component> <target> <pkg-config module> <description>) offers a component if the build contains it.
function(raftly_export component target module description)
  if(NOT component IN_LIST RAFTLY_COMPONENTS)
    return()
  endif()
  add_library(raftly::${component} ALIAS ${target})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${component})
  if(PROJECT_IS_TOP_LEVEL)
    set(parts "")
    set(foreign "")
    raftly_collect(${target})
    raftly_install_pkg_config(${module} "${description}" "${parts}" "${foreign}")
    set(exported_targets ${exported_targets} ${parts} PARENT_SCOPE)
  endif()
endfunction()

set(exported_targets "")
raftly_export(node raftly_library raftly "Replicates a state machine with Raft")
raftly_export(core raftly_core raftly-core "The Raft protocol without threads or I/O")
raftly_export(client raftly_client raftly-client "A client for raftly-server")
raftly_export(simulator raftly_simulator raftly-simulator "Tests a state machine in a simulated cluster")

# A project that includes Raftly with add_subdirectory installs only its own files.
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

list(REMOVE_DUPLICATES exported_targets)
install(TARGETS ${exported_targets} EXPORT raftly ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/raftly COMPONENT library)
install(DIRECTORY include/raftly DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT library FILES_MATCHING PATTERN *.h)
add_custom_target(library)
add_dependencies(library ${exported_targets})

# Until version 1.0, the C++ interfaces may change with each minor version.
write_basic_package_version_file(raftly-config-version.cmake COMPATIBILITY SameMinorVersion)
install(EXPORT raftly NAMESPACE raftly:: FILE raftly-targets.cmake DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/raftly
        COMPONENT library)
install(FILES cmake/components.cmake cmake/raftly-config.cmake ${PROJECT_BINARY_DIR}/raftly-config-version.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/raftly COMPONENT library)
