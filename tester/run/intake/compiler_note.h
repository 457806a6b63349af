/* compiler_note.h - the file by which a hand-in names its student's compiler.
 * Layer: tester/run/intake. Any thread; nothing blocks or fails.
 *
 * Its name says it all, as in compiled-with-gcc-14.txt. So it survives a
 * platform that unpacks the zip, and older graders merely leave it out. A
 * student can forge it, so no score may depend on it. */
#ifndef TESTER_RUN_INTAKE_COMPILER_NOTE_H
#define TESTER_RUN_INTAKE_COMPILER_NOTE_H

#include "tester/run/cage/compiler.h"
#include "tester/util/files.h"

/* Add the note, unless the version is unknown. */
void compiler_note_add(struct files *files, struct compiler_version version);

/* Remove all notes from the names that an upload has left out. The result is
 * unknown if there are none, or if they disagree. */
struct compiler_version compiler_note_take(json_t *left_out);

/* The compiler here that matters for the first `compiled` files is that for C++
 * if any of them is in C++. */
bool compiler_note_is_for_cxx(const struct files *files, size_t compiled);

#endif
