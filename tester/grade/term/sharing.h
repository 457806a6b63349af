/* sharing.h - lets several accounts and machines work on one course.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_TERM_SHARING_H
#define TESTER_GRADE_TERM_SHARING_H

/* Set the umask, so that new files give the group at least the rights that the
 * course's folder gives it, and give others none. */
void sharing_set_umask(const char *course);

/* If the group may change the course's folder, let it also change the files
 * that it can read there. The usual umask denies it those that the staff add.
 */
void sharing_open_to_group(const char *course);

/* Wait until no other command changes the course, and keep them waiting until
 * this process ends. A preview writes nothing, and lets other previews run.
 * False: a line says why the course cannot be changed. */
[[nodiscard]] bool sharing_lock(const char *course, bool is_preview);

/* Close the course to other accounts if its secrets are open to them. A line
 * says if anybody could read them, or still can. */
void sharing_hide_secrets(const char *course);

#endif
