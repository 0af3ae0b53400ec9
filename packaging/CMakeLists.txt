# Installs the programs, and describes the Debian package and the tarball to CPack (see README.md).
set(programs raftly-server raftly-client raftly-lab)
install(TARGETS ${programs} COMPONENT programs)

# The man pages and the shell completion are generated from the help texts of the programs.
file(GLOB generator CONFIGURE_DEPENDS manuals/*)
set(manuals "")
foreach(program IN LISTS programs)
  set(stem ${CMAKE_CURRENT_BINARY_DIR}/${program})
  add_custom_command(
    OUTPUT ${stem}.1.gz ${stem}.bash ${stem}.zsh
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manuals/generate.sh $<TARGET_FILE:${program}> ${PROJECT_VERSION}
    DEPENDS ${program} ${generator}
    COMMENT "Generating the man page and the shell completion of ${program}"
    VERBATIM)
  list(APPEND manuals ${stem}.1.gz)
  install(FILES ${stem}.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT manuals)
  install(FILES ${stem}.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME ${program}
          COMPONENT manuals)
  # Debian's zsh searches vendor-completions in /usr/share/zsh, and site-functions in /usr/local/share/zsh.
  install(FILES ${stem}.zsh DESTINATION share/zsh/vendor-completions RENAME _${program}
          COMPONENT debian EXCLUDE_FROM_ALL)
  install(FILES ${stem}.zsh DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions RENAME _${program} COMPONENT zsh)
endforeach()
add_custom_target(programs ALL DEPENDS ${manuals})
install(FILES ../CHANGELOG.md ../README.md ../THIRD_PARTY_NOTICES DESTINATION ${CMAKE_INSTALL_DOCDIR}
        COMPONENT manuals)
install(DIRECTORY ../server/client/python/raftly DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT manuals
        PATTERN __pycache__ EXCLUDE)
# Errors and the health report name pages of the manual.
install(DIRECTORY ../docs DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT manuals
        FILES_MATCHING PATTERN *.md PATTERN site EXCLUDE)
install(FILES ../LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright COMPONENT manuals)

# Only the Debian package contains the component `debian`.
install(FILES raftly@.service DESTINATION lib/systemd/system COMPONENT debian EXCLUDE_FROM_ALL)
install(FILES example.conf DESTINATION /etc/raftly COMPONENT debian EXCLUDE_FROM_ALL)
install(CODE "execute_process(COMMAND [[${CMAKE_CURRENT_SOURCE_DIR}/bundle.sh]] debian
                                      \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX} COMMAND_ERROR_IS_FATAL ANY)"
        COMPONENT debian EXCLUDE_FROM_ALL)
# The Debian package has its own libraries in lib/raftly. The option --disable-new-dtags makes the dynamic loader search
# that folder also for the libraries that those libraries need. The options are in a file, because CMake 3.25 garbles
# the $ on a command line.
if(LINUX)
  file(CONFIGURE OUTPUT rpath.options CONTENT "--disable-new-dtags -rpath $ORIGIN/../lib/raftly\n")
  foreach(program IN LISTS programs)
    target_link_options(${program} PRIVATE LINKER:@${CMAKE_CURRENT_BINARY_DIR}/rpath.options)
  endforeach()
endif()

# Only the tarball contains the component `tarball`.
add_executable(launcher EXCLUDE_FROM_ALL launcher.cc)
target_link_options(launcher PRIVATE -static -s LINKER:--gc-sections)
foreach(program IN LISTS programs)
  install(PROGRAMS $<TARGET_FILE:launcher> DESTINATION bin RENAME ${program} COMPONENT tarball EXCLUDE_FROM_ALL)
endforeach()
install(TARGETS ${programs} DESTINATION libexec COMPONENT tarball EXCLUDE_FROM_ALL)
install(FILES raftly@.service example.conf DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT tarball EXCLUDE_FROM_ALL)
install(CODE "execute_process(COMMAND [[${CMAKE_CURRENT_SOURCE_DIR}/bundle.sh]] tarball \${CMAKE_INSTALL_PREFIX}
                              COMMAND_ERROR_IS_FATAL ANY)" COMPONENT tarball EXCLUDE_FROM_ALL)

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_SOURCE_DIR}/cpack.cmake)
set(CPACK_RAFTLY_BINARY_DIR ${PROJECT_BINARY_DIR})
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_MONOLITHIC_INSTALL ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_FILE_NAME raftly-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_PACKAGE_CONTACT "The Raftly authors")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "replicated key-value server based on Raft, with a failure lab")
set(CPACK_PACKAGE_DESCRIPTION "Raftly keeps data available and consistent on several machines as long as a
majority of them works. This package contains the server with its dashboard,
the command-line client, and a lab that replays incidents of consensus systems.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS ca-certificates)
file(GLOB CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA debian/*)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
