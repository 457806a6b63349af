/* version.h - the version of raftlab and of its libraries.
 * Layer: base. */
#ifndef BASE_VERSION_H
#define BASE_VERSION_H

/* Must be higher than that of the last release as soon as any seed produces a
 * different run than it did there. */
#define RAFTLAB_VERSION "0.11"

/* The version to assume for a stored file that names none. */
#define RAFTLAB_FIRST_VERSION "0.1"

#endif
