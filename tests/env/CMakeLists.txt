raftly_test(env_test PORTABLE_TOO
  SOURCES os_test.cc parallel_test.cc posix_files_test.cc thread_loop_test.cc
  LIBS raftly_env raftly_os Threads::Threads)
