/* inline.h - inlining across files.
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

#endif
