# raftly_embed(<out.cc> HEADER <header> FUNCTION <name> [GZIP] ROOT <dir> FILES <file>…) embeds files in a program.
#
# The header declares the function, which returns a vector of {name, bytes}. Files below ROOT are named by their
# relative path, others by their file name. With GZIP, each element has a third field: the compressed bytes.
function(raftly_embed out)
  cmake_parse_arguments(ARG "GZIP" "HEADER;FUNCTION;ROOT" "FILES" ${ARGN})
  add_custom_command(
    OUTPUT ${out}
    COMMAND ${CMAKE_COMMAND} -DOUT=${out} -DHEADER=${ARG_HEADER} -DFUNCTION=${ARG_FUNCTION} -DROOT=${ARG_ROOT} "-DFILES=${ARG_FILES}"
            -DGZIP=${ARG_GZIP} -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed_files.cmake
    DEPENDS ${ARG_FILES} ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed_files.cmake
    VERBATIM)
endfunction()
