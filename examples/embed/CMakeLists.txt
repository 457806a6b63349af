# Tests a Raft with raft_suite.c, both linked and as a plug-in:
#
#     cmake -B build -DRAFT=$PWD/raft.cpp && cmake --build build
#     ctest --test-dir build --output-on-failure
#
# RAFT is a list of files, all in C or all in C++. Without it, the reference runs.
# If your course uses C11 and C++20, add -DSTD=c11.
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
  set(language --c++)
endif()

# The flags of a grade begin with the dialect.
set(STD c23 CACHE STRING "The dialect of RAFT: c23 or c11")
execute_process(COMMAND ${CMAKE_COMMAND} -E env CC=${CMAKE_C_COMPILER}
                        ${RAFTLAB_PREFIX}/bin/raftlab flags --std ${STD} ${language}
                OUTPUT_VARIABLE flags OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCH "^-std=[^ ]+" dialect "${flags}")

# Linked: your library comes before raftlab's, and so replaces the reference.
add_library(myraft STATIC ${RAFT})
target_compile_options(myraft PRIVATE ${dialect})
target_link_libraries(myraft PUBLIC PkgConfig::RAFTLAB)
target_link_libraries(raft_suite myraft)
add_test(NAME linked COMMAND raft_suite)
set_tests_properties(linked PROPERTIES FAIL_REGULAR_EXPRESSION "the reference Raft")

# As a plug-in: it has the flags of a grade, and links none of raftlab's libraries.
add_library(myraft_plugin MODULE ${RAFT})
target_compile_options(myraft_plugin PRIVATE "SHELL:${flags}")
target_link_options(myraft_plugin PRIVATE "SHELL:${flags}")
add_test(NAME plugin COMMAND raft_suite $<TARGET_FILE:myraft_plugin>)
