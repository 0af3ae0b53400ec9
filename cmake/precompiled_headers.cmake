# Precompiles the common headers of other projects, which shortens a build with g++ by about an eighth. This hides missing
# includes, so `make lint` compiles without it. -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON switches it off.
if(NOT PROJECT_IS_TOP_LEVEL OR NOT TARGET absl::statusor
   OR NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU OR CMAKE_DISABLE_PRECOMPILE_HEADERS)
  return()
endif()

set(common_headers <algorithm> <atomic> <chrono> <deque> <filesystem> <fstream> <functional> <future> <map> <memory>
                   <optional> <random> <set> <sstream> <string> <thread> <variant> <vector>
                   <absl/container/flat_hash_map.h> <absl/status/statusor.h> <absl/strings/str_cat.h>
                   <absl/strings/str_format.h>)
set(placeholder ${PROJECT_BINARY_DIR}/precompiled.cc)
file(CONFIGURE OUTPUT ${placeholder} CONTENT "int main() {}\n")

# A precompiled header fits either libraries (-fPIC) or executables (-fPIE), and either optimized code or -O0.
add_library(precompiled_for_libraries OBJECT ${placeholder})
target_link_libraries(precompiled_for_libraries PRIVATE absl::statusor)
target_precompile_headers(precompiled_for_libraries PRIVATE ${common_headers})
if(RAFTLY_BUILD_TESTS)
  foreach(target precompiled_for_tests precompiled_for_unoptimized_tests)
    add_executable(${target} ${placeholder})
    target_link_libraries(${target} PRIVATE absl::statusor GTest::gmock)
    target_precompile_headers(${target} PRIVATE ${common_headers} <gmock/gmock.h>)
  endforeach()
  target_compile_options(precompiled_for_unoptimized_tests PRIVATE -O0 -U_FORTIFY_SOURCE)
endif()

# raftly_use_precompiled_headers(<directory>) covers the libraries and tests of the directory and of those below it.
function(raftly_use_precompiled_headers directory)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    get_target_property(options ${target} COMPILE_OPTIONS)
    if(type STREQUAL STATIC_LIBRARY)
      target_precompile_headers(${target} REUSE_FROM precompiled_for_libraries)
    elseif(target MATCHES "_test$" AND "-O0" IN_LIST options)
      target_precompile_headers(${target} REUSE_FROM precompiled_for_unoptimized_tests)
    elseif(type STREQUAL EXECUTABLE AND target MATCHES "_test$")
      target_precompile_headers(${target} REUSE_FROM precompiled_for_tests)
    endif()
    # If a system's libraries add flags that do not fit, g++ just reads the headers again.
    set_target_properties(${target} PROPERTIES PCH_WARN_INVALID OFF)
  endforeach()
  get_directory_property(subdirectories DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(subdirectory IN LISTS subdirectories)
    raftly_use_precompiled_headers(${subdirectory})
  endforeach()
endfunction()
raftly_use_precompiled_headers(${PROJECT_SOURCE_DIR})
