# Builds the lab's engine, as a WebAssembly module or as a native program. This is a project of its own, because it uses
# another compiler than the rest of Raftly. tools/engine.sh configures it.
cmake_minimum_required(VERSION 3.25)
project(raftly_engine LANGUAGES CXX)

get_filename_component(root ../.. ABSOLUTE)
include(${root}/cmake/embed.cmake)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

add_library(engine_options INTERFACE)
target_include_directories(engine_options INTERFACE ${root} ${root}/include)
# Remove absolute paths from the module, so that every checkout builds the same file.
target_compile_options(engine_options INTERFACE -ffile-prefix-map=${root}/= -ffp-contract=off)

file(GLOB incidents CONFIGURE_DEPENDS ${root}/lab/incidents/*.json)
raftly_embed(${CMAKE_BINARY_DIR}/incident_files.cc HEADER lab/course/catalogue.h FUNCTION IncidentFiles
             ROOT ${root}/lab/incidents FILES ${incidents})
add_executable(engine main.cc ${CMAKE_BINARY_DIR}/incident_files.cc)
target_link_libraries(engine PRIVATE engine_options)

# engine_part(<name> <pattern>… [EXCEPT <file name>…]) compiles the matching files as one unit of the engine.
function(engine_part name)
  cmake_parse_arguments(ARG "" "" "EXCEPT" ${ARGN})
  list(TRANSFORM ARG_UNPARSED_ARGUMENTS PREPEND ${root}/ REGEX "^[^/]" OUTPUT_VARIABLE patterns)
  file(GLOB sources CONFIGURE_DEPENDS ${patterns})
  foreach(file IN LISTS ARG_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "/${file}$")
  endforeach()
  add_library(${name} STATIC ${sources})
  target_link_libraries(${name} PRIVATE engine_options)
  target_link_libraries(engine PRIVATE ${name})
endfunction()

engine_part(lab chaos/trace/*.cc chaos/story/*.cc lab/run/*.cc lab/course/*.cc lab/cli/commands.cc EXCEPT page_file.cc)
engine_part(kv_application chaos/kv/*.cc EXCEPT restorable_kv_application.cc)
engine_part(simulator chaos/env/*.cc chaos/checkers/*.cc chaos/sim/*.cc)
engine_part(kv server/kv/store/*.cc server/kv/cluster_clock.cc EXCEPT fingerprint.cc)
engine_part(transport transport/*.cc)
engine_part(adapter raft/adapter/*.cc EXCEPT adapter.cc)  # The adapter catches exceptions, which WebAssembly lacks.
engine_part(node raft/state/*.cc raft/membership/*.cc raft/repair/*.cc raft/node/*.cc)
engine_part(storage raft/storage/*.cc raft/storage/wal/*.cc)
engine_part(json base/flags.cc base/json*.cc base/net/address.cc base/utf8.cc)
engine_part(core raft/core/*.cc)

if(CMAKE_SYSTEM_PROCESSOR STREQUAL wasm32)
  include(wasi/module.cmake)
else()
  # clang 19 warns about deprecated functions that libstdc++ 12 calls itself.
  target_compile_options(engine_options INTERFACE -Wno-deprecated-declarations)
  engine_part(native base/parallel.cc base/checksum.cc server/kv/store/fingerprint.cc)
  find_package(absl CONFIG REQUIRED)
  target_link_libraries(engine PRIVATE absl::flat_hash_map absl::statusor absl::str_format crypto z)
endif()
