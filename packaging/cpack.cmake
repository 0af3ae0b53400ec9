# CPack reads this file once for each generator, to choose the install components and the dependencies of that package.

# depend_on(<package> <installed>) requires at least the major and minor version of a package on this machine.
macro(depend_on package installed)
  execute_process(COMMAND dpkg-query --show ${installed} OUTPUT_VARIABLE line COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCH "\t([0-9:]+[.][0-9]+)" version "${line}")
  string(APPEND CPACK_DEBIAN_PACKAGE_DEPENDS ", ${package} (>= ${CMAKE_MATCH_1})")
endmacro()

if(CPACK_GENERATOR STREQUAL "DEB")
  set(components programs manuals debian)
  # These packages contain the libraries that bundle.sh leaves out. Debian 13's libssl3t64 provides the name libssl3.
  set(CPACK_DEBIAN_PACKAGE_DEPENDS passwd)
  depend_on(libc6 libc6)
  depend_on(libgcc-s1 libgcc-s1)
  depend_on(libstdc++6 libstdc++6)
  depend_on(libssl3 libssl-dev)
  depend_on(zlib1g zlib1g)
else()
  set(components manuals zsh tarball)
endif()

set(CPACK_INSTALL_CMAKE_PROJECTS "")
foreach(component IN LISTS components)
  list(APPEND CPACK_INSTALL_CMAKE_PROJECTS ${CPACK_RAFTLY_BINARY_DIR} raftly ${component} /)
endforeach()
