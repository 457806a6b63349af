/* qualified.h - keeps the const of a search function's argument in its result.
 * C23 requires that, so glibc 2.43 defines these functions as macros. With
 * DEV=1, this folder gives older systems the same macros and the same errors.
 */
#ifndef C23_QUALIFIED
#define C23_QUALIFIED(p, type, call)                                           \
    _Generic(1 ? (p) : (void *)(p),                                            \
        const void *: (const type *)(call),                                    \
        default: (call))
#endif
