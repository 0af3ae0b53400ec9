raftly_test(load_test SOURCES generator_test.cc load_test.cc LIBS raftly_load_lib)
raftly_test(bench_table_test SOURCES table_reporter_test.cc ../support/process.cc LIBS raftly_bench_table)
add_dependencies(bench_table_test raftly-bench)
