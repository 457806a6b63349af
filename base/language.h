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

#endif
