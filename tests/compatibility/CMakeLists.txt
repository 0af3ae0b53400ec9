# Checks that this version keeps the interfaces and reads the data of earlier releases (see README.md).
add_executable(print_interface http_interface.cc print_interface.cc wire_interface.cc)
target_link_libraries(print_interface PRIVATE raftly_grpc gRPC::grpc++ yaml-cpp absl::strings)

raftly_python_test(compatibility_test.py SLOW)
raftly_python_test(unreadable_data_test.py)
