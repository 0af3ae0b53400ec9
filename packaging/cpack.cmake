# CPack reads this file once for each generator, to choose the install components of that package.
if(CPACK_GENERATOR STREQUAL "DEB")
  set(components programs manuals debian)
else()
  set(components manuals zsh tarball)
endif()

set(CPACK_INSTALL_CMAKE_PROJECTS "")
foreach(component IN LISTS components)
  list(APPEND CPACK_INSTALL_CMAKE_PROJECTS ${CPACK_RAFTLY_BINARY_DIR} raftly ${component} /)
endforeach()
