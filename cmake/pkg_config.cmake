# Describes Raftly's components to pkg-config.

# Each variable names the pkg-config module of a library that Raftly links. Abseil's names are derived below.
set(module_of_gRPC::grpc++ grpc++)
set(module_of_httplib::httplib cpp-httplib)
set(module_of_OpenSSL::Crypto libcrypto)
set(module_of_OpenSSL::SSL openssl)
set(module_of_protobuf::libprotobuf protobuf)
set(module_of_ZLIB::ZLIB zlib)

# Installs <module>.pc. `foreign` lists the targets of other projects that the component needs.
function(raftly_install_pkg_config module description foreign)
  set(libs " -l${module}")
  # Raftly's library is static, so its users must link everything that it needs: nothing is in Requires.private.
  set(requires "")
  foreach(library IN LISTS foreign)
    if(library MATCHES "^absl::(.*)")
      string(APPEND requires " absl_${CMAKE_MATCH_1}")
    elseif(library STREQUAL "Threads::Threads")
      string(APPEND libs " -pthread")
    elseif(DEFINED module_of_${library})
      string(APPEND requires " ${module_of_${library}}")
    else()
      message(FATAL_ERROR "Add the pkg-config module of ${library} to cmake/pkg_config.cmake.")
    endif()
  endforeach()

  # The paths are relative to the file itself, so that the installation can be moved.
  file(RELATIVE_PATH includedir ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig ${CMAKE_INSTALL_FULL_INCLUDEDIR})
  set(file ${PROJECT_BINARY_DIR}/pkgconfig/${module}.pc)
  file(CONFIGURE OUTPUT ${file} @ONLY CONTENT [[
libdir=${pcfiledir}/..
includedir=${pcfiledir}/@includedir@

Name: @module@
Description: @description@
Version: @PROJECT_VERSION@
Requires:@requires@
Cflags: -I${includedir}
Libs: -L${libdir}@libs@
]])
  install(FILES ${file} DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT library)
endfunction()
