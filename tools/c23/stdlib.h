/* stdlib.h - the system's header, with the macro of C23. See qualified.h. */
#include_next <stdlib.h>

#if !defined(bsearch) && !defined(__cplusplus)
#include "tools/c23/qualified.h"
#define bsearch(key, p, n, size, by)                                           \
    C23_QUALIFIED(p, void, (bsearch)(key, p, n, size, by))
#endif
