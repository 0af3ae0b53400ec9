# Generates a C++ source file that holds the contents of FILES. Run by raftly_embed() in embed.cmake.

# Sets the variable `result` to the initializer of a std::string_view with the contents of the file `path`.
function(read_as_literal path result)
  file(READ ${path} hex HEX)
  string(LENGTH "${hex}" digits)
  math(EXPR size "${digits} / 2")
  # Split the contents into short string literals, because editors have problems with very long lines.
  string(REGEX REPLACE "(................................................................)" "\\1\"\n    \"" hex "${hex}")
  string(REGEX REPLACE "([0-9a-f][0-9a-f])" "\\\\x\\1" hex "${hex}")
  set(${result} "{\"${hex}\", ${size}}" PARENT_SCOPE)
endfunction()

set(files "")
foreach(path IN LISTS FILES)
  read_as_literal(${path} fields)
  if(GZIP)
    # -n also leaves out the time stamp, so that the build is reproducible.
    execute_process(COMMAND gzip -9 -n INPUT_FILE ${path} OUTPUT_FILE ${OUT}.gz COMMAND_ERROR_IS_FATAL ANY)
    read_as_literal(${OUT}.gz compressed)
    string(APPEND fields ", ${compressed}")
  endif()
  file(RELATIVE_PATH name ${ROOT} ${path})
  if(name MATCHES "^\\.\\.")
    get_filename_component(name ${path} NAME)
  endif()
  string(APPEND files "    {\"${name}\", ${fields}},\n")
endforeach()
file(WRITE ${OUT} "#include \"${HEADER}\"

namespace raftly {

decltype(${FUNCTION}()) ${FUNCTION}() {
  static const std::remove_cvref_t<decltype(${FUNCTION}())> kFiles = {
${files}  };
  return kFiles;
}

}  // namespace raftly
")
