/* starter.h - the files with which "raftlab new" fills a folder.
 * Layer: tester/run/setup. They come from course/ and examples/, which lie
 * where the headers are: in the sources, or where make install puts them. */
#ifndef TESTER_RUN_SETUP_STARTER_H
#define TESTER_RUN_SETUP_STARTER_H

#include <stdbool.h>

/* Each writes into an empty folder all of its files, or none. False: one line
 * says why. */

/* The Raft lab, and the make rules of all labs. */
bool starter_raft(const char *folder, bool cxx);

/* A later lab, in a folder directly below that of the Raft lab. With cxx, the
 * skeleton is in C++ if the lab has one. */
bool starter_lab(const char *folder, const char *lab, bool cxx);

/* An adapter for a Raft library. */
bool starter_host(const char *folder);

/* Can starter_lab() write this lab? False: one line lists those that it can. */
bool starter_has_lab(const char *lab);

#endif
