# Refuses a compiler that is too old. The build would otherwise fail much later, with errors that do not name the cause.
block()
  set(oldest_GNU 12)
  set(oldest_Clang 14)
  set(oldest_AppleClang 16)
  set(oldest "${oldest_${CMAKE_CXX_COMPILER_ID}}")
  if(oldest AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS oldest)
    message(FATAL_ERROR "The compiler is too old: ${CMAKE_CXX_COMPILER} has version ${CMAKE_CXX_COMPILER_VERSION}. "
                        "Raftly needs g++ 12, Clang 14 or Xcode 16, or a later version.")
  endif()
endblock()
