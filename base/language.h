/* language.h - macros for code that compiles both as C and as C++.
 * Layer: base; public to labs. Any thread. Nothing here waits.
 *
 * LAB_NEW(struct x) returns a new object whose members are all zero, and never
 * NULL. LAB_DELETE(pointer) frees it. In C they are calloc() and the free() of
 * <stdlib.h>. In C++ they are new and delete, so the struct may have members
 * such as a std::map.
 *
 * LAB_EXTERN declares a name that both languages can define and use.
 *
 * LAB_NODISCARD(why) begins the declaration of a function whose result must be
 * looked at. A caller that has a reason to ignore it casts it to void. */
#ifndef BASE_LANGUAGE_H
#define BASE_LANGUAGE_H

#include "base/bytes.h"

#ifdef __cplusplus
#define LAB_NEW(type)       (new type())
#define LAB_DELETE(pointer) (delete (pointer))
#define LAB_EXTERN          extern "C"
#define LAB_STATIC_ASSERT   static_assert
#else
#define LAB_NEW(type)       ((type *)lab_xcalloc(1, sizeof(type)))
#define LAB_DELETE(pointer) free(pointer)
#define LAB_EXTERN          extern
#define LAB_STATIC_ASSERT   _Static_assert
#endif

/* clang takes no [[attributes]] in C11. gcc does, and its warn_unused_result
 * would warn in spite of a cast. */
#if defined(__cplusplus)
#define LAB_NODISCARD(why) [[nodiscard(why)]]
#elif defined(__clang__)
#define LAB_NODISCARD(why) __attribute__((warn_unused_result(why)))
#else
#define LAB_NODISCARD(why) __extension__ [[__nodiscard__(why)]]
#endif

#endif
