/* string.h - the system's header, with the macros of C23. See qualified.h. */
#include_next <string.h>

#if !defined(strchr) && !defined(__cplusplus)
#include "tools/c23/qualified.h"
#define memchr(p, c, n) C23_QUALIFIED(p, void, (memchr)(p, c, n))
#define strchr(p, c)    C23_QUALIFIED(p, char, (strchr)(p, c))
#define strrchr(p, c)   C23_QUALIFIED(p, char, (strrchr)(p, c))
#define strpbrk(p, set) C23_QUALIFIED(p, char, (strpbrk)(p, set))
#define strstr(p, part) C23_QUALIFIED(p, char, (strstr)(p, part))
#endif
