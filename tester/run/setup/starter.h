/* starter.h - writes the folders in which students work.
 * Layer: tester/run/setup. The files come from course/ and examples/, which lie
 * where the headers are: in the sources, or where make install puts them.
 *
 * A learner's first lab is at the top of the folder, and each later one in a
 * folder of its name. Whatever depends on the machine is in STARTER_LOCAL, so
 * that the rest can be moved or cloned. In a handout, raftlab/ takes its place.
 * All of these block on the disk. False: one line says why. */
#ifndef TESTER_RUN_SETUP_STARTER_H
#define TESTER_RUN_SETUP_STARTER_H

#include <jansson.h>

#include "tester/run/cage/dialect.h"

#define STARTER_LOCAL ".raftlab"

/* The .gitattributes of each new folder. */
#define STARTER_ATTRIBUTES                                                     \
    "# Git for Windows must not change the line ends.\n* -text\n"

/* These four write into an empty folder all of its files, or none. `lab` is a
 * description (run/rubric/description.h), and cxx asks for a skeleton in C++.
 * A later lab gets the dialect of the first. */
[[nodiscard]] bool starter_first_lab(const char *folder, const json_t *lab,
                                     bool cxx, enum dialect dialect);
[[nodiscard]] bool starter_later_lab(const char *folder, const json_t *lab,
                                     bool cxx);
[[nodiscard]] bool starter_handout_lab(const char *folder, const json_t *lab,
                                       const char *sources,
                                       enum dialect dialect);

/* An adapter for a Raft library, and a folder of docs/protocol.md. */
[[nodiscard]] bool starter_host(const char *folder, enum dialect dialect);
[[nodiscard]] bool starter_protocol(const char *folder, bool cxx,
                                    enum dialect dialect);

/* The description of the lab at the top of a learner's folder; static. */
const json_t *starter_top_lab(const char *top);

/* False, after printing one line: the manual in STARTER_LOCAL is a link, so
 * writing it could change an install. */
bool starter_can_connect(const char *top);

/* Check that, and write STARTER_LOCAL anew, for this program. */
[[nodiscard]] bool starter_connect(const char *top);

/* Also replace the make rules and flags of each lab by today's, in the dialect
 * that it has. A file that differs is kept under another name, which is
 * printed. */
[[nodiscard]] bool starter_update(const char *top);

#endif
