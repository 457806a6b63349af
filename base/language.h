/* language.h - macros for code that compiles both as C and as C++.
 * Layer: base; public to labs. Any thread. Nothing here waits.
 *
 * LAB_NEW(struct x) returns a new object whose members are all zero, and never
 * NULL. LAB_DELETE(pointer) frees it. In C they are calloc() and the free() of
 * <stdlib.h>. In C++ they are new and delete, so the struct may have members
 * such as a std::map.
 *
 * LAB_EXTERN declares a name that both languages can define and use. */
#ifndef BASE_LANGUAGE_H
#define BASE_LANGUAGE_H

#include "base/bytes.h"

/* Our own headers use only these forms. */
#ifdef __cplusplus
#define RAFTLAB_NEW(type)       (new type())
#define RAFTLAB_DELETE(pointer) (delete (pointer))
#define RAFTLAB_EXTERN          extern "C"
#define RAFTLAB_STATIC_ASSERT   static_assert
#else
#define RAFTLAB_NEW(type)       ((type *)lab_xcalloc(1, sizeof(type)))
#define RAFTLAB_DELETE(pointer) free(pointer)
#define RAFTLAB_EXTERN          extern
#define RAFTLAB_STATIC_ASSERT   _Static_assert
#endif

/* These are older than the reserved prefix LAB_ (docs/compatibility.md), so a
 * solution may have its own. */
#ifndef LAB_NEW
#define LAB_NEW(type) RAFTLAB_NEW(type)
#endif
#ifndef LAB_DELETE
#define LAB_DELETE(pointer) RAFTLAB_DELETE(pointer)
#endif
#ifndef LAB_EXTERN
#define LAB_EXTERN RAFTLAB_EXTERN
#endif
#ifndef LAB_STATIC_ASSERT
#define LAB_STATIC_ASSERT RAFTLAB_STATIC_ASSERT
#endif

#endif
