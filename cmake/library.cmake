# Makes the components available to other projects: as targets such as raftly::node, and through pkg-config.
include(CMakePackageConfigHelpers)
include(${CMAKE_CURRENT_LIST_DIR}/pkg_config.cmake)

# raftly_collect(<target>) adds the target and those of Raftly's targets that it links to the list `parts`. It
# appends the libraries of other projects to the list `foreign`.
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
  if(NOT PROJECT_IS_TOP_LEVEL)
    return()
  endif()
  set(parts "")
  set(foreign "")
  raftly_collect(${target})
  list(REMOVE_DUPLICATES foreign)
  # Each component links the archive under a name of its own. pkg-config and CMake list a library only once, so with a
  # shared name it would come after the libraries that the first of two components needs.
  set(archive lib${module}.a)
  if(NOT module STREQUAL raftly)
    file(CREATE_LINK libraftly.a ${PROJECT_BINARY_DIR}/${archive} SYMBOLIC)
    install(FILES ${PROJECT_BINARY_DIR}/${archive} DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library)
  endif()
  raftly_install_pkg_config(${module} "${description}" "${foreign}")
  add_library(installed_${component} INTERFACE)
  set_target_properties(installed_${component} PROPERTIES EXPORT_NAME ${component})
  cmake_path(APPEND path "$<INSTALL_PREFIX>" ${CMAKE_INSTALL_LIBDIR} ${archive})
  target_link_libraries(installed_${component} INTERFACE $<INSTALL_INTERFACE:${path}> raftly_options ${foreign})
  set(exported_targets ${exported_targets} installed_${component} PARENT_SCOPE)
  set(archived_parts ${archived_parts} ${parts} PARENT_SCOPE)
endfunction()

set(archived_parts "")
set(exported_targets "")
raftly_export(node raftly_library raftly "Replicates a state machine with Raft")
raftly_export(core raftly_core raftly-core "The Raft protocol without threads or I/O")
raftly_export(client raftly_client raftly-client "A client for raftly-server")
raftly_export(simulator raftly_simulator raftly-simulator "Tests a state machine in a simulated cluster")

# A project that includes Raftly with add_subdirectory installs only its own files.
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

# All components are installed as one archive. A linker takes only the objects that a program uses, so the core and the
# simulator still need no gRPC.
add_library(standard_strings OBJECT library/standard_strings.cc)
target_link_libraries(standard_strings PRIVATE raftly_options)
add_library(library STATIC $<TARGET_OBJECTS:standard_strings>)
set_target_properties(library PROPERTIES OUTPUT_NAME raftly LINKER_LANGUAGE CXX)
set_target_properties(library standard_strings PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
list(REMOVE_DUPLICATES archived_parts)
foreach(part IN LISTS archived_parts)
  get_target_property(type ${part} TYPE)
  if(type STREQUAL STATIC_LIBRARY)
    target_sources(library PRIVATE $<TARGET_OBJECTS:${part}>)
  endif()
endforeach()

install(TARGETS library COMPONENT library)
install(TARGETS raftly_options ${exported_targets} EXPORT raftly COMPONENT library)
install(DIRECTORY include/raftly DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT library FILES_MATCHING PATTERN *.h)
install(FILES LICENSE THIRD_PARTY_NOTICES DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT library)

# Until version 1.0, the C++ interfaces may change with each minor version.
write_basic_package_version_file(raftly-config-version.cmake COMPATIBILITY SameMinorVersion)
install(EXPORT raftly NAMESPACE raftly:: FILE raftly-targets.cmake DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/raftly
        COMPONENT library)
install(FILES cmake/components.cmake cmake/raftly-config.cmake ${PROJECT_BINARY_DIR}/raftly-config-version.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/raftly COMPONENT library)
