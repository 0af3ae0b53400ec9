cmake_minimum_required(VERSION 3.25)
project(bank LANGUAGES CXX)

find_package(raftly 0.1 REQUIRED COMPONENTS simulator)
add_executable(bank-sim main.cc)
target_link_libraries(bank-sim PRIVATE raftly::simulator)

find_package(GTest QUIET)
if(GTest_FOUND)
  add_executable(bank-test bank_test.cc)
  target_link_libraries(bank-test PRIVATE raftly::simulator GTest::gtest_main)
endif()
