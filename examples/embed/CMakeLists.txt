# Tests a Raft with raft_suite.c, both linked and as a plug-in:
#
#     cmake -B build -DRAFT=$PWD/raft.cpp && cmake --build build
#     ctest --test-dir build --output-on-failure
#
# RAFT is a list of files, all in C or all in C++. Without it, the reference runs.
cmake_minimum_required(VERSION 4.4)
project(raft_suite C)
enable_testing()

find_package(PkgConfig REQUIRED)
pkg_check_modules(RAFTLAB REQUIRED IMPORTED_TARGET raftlab-raft)
pkg_check_modules(CHECK REQUIRED IMPORTED_TARGET check)

add_executable(raft_suite raft_suite.c)
target_compile_features(raft_suite PRIVATE c_std_23)
target_link_libraries(raft_suite PkgConfig::CHECK)

if(NOT RAFT)
  target_link_libraries(raft_suite PkgConfig::RAFTLAB)
  add_test(NAME reference COMMAND raft_suite)
  return()
endif()

if(RAFT MATCHES "\\.(cc|cpp|cxx)$")
  enable_language(CXX)
  set(CMAKE_CXX_STANDARD 20)
  set(language --c++)
endif()

# Linked: your library comes before raftlab's, and so replaces the reference.
add_library(myraft STATIC ${RAFT})
target_link_libraries(myraft PUBLIC PkgConfig::RAFTLAB)
target_link_libraries(raft_suite myraft)
add_test(NAME linked COMMAND raft_suite)
set_tests_properties(linked PROPERTIES FAIL_REGULAR_EXPRESSION "the reference Raft")

# As a plug-in: it has the flags of a grade, and links none of raftlab's libraries.
execute_process(COMMAND ${RAFTLAB_PREFIX}/bin/raftlab flags ${language}
                OUTPUT_VARIABLE flags OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
add_library(myraft_plugin MODULE ${RAFT})
target_compile_options(myraft_plugin PRIVATE "SHELL:${flags}")
target_link_options(myraft_plugin PRIVATE "SHELL:${flags}")
add_test(NAME plugin COMMAND raft_suite $<TARGET_FILE:myraft_plugin>)
