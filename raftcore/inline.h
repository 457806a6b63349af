/* inline.h - what is inlined, and what never.
 * Layer: raftcore; inner. */
#ifndef RAFTCORE_INLINE_H
#define RAFTCORE_INLINE_H

/* For the definition of a function that each proposal passes several times, and
 * of which most falls away where it is called. With link-time optimization gcc
 * inlines it into other files, too; by itself it would find it too large. */
#ifdef __clang__
#define ALWAYS_INLINE
#else
#define ALWAYS_INLINE inline __attribute__((always_inline))
#endif

/* For a function that the usual proposal does not pass. Inlined, it would
 * make its caller save registers and set up a frame for each message. */
#define NEVER_INLINE __attribute__((noinline))

/* The same for one that no application needs often. */
#define RARE __attribute__((noinline, cold))

#endif
