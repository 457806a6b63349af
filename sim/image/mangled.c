/* mangled.c - plain names for the symbols of C++.
 * Layer: sim/image. It reads the beginning of the grammar in the Itanium C++
 * ABI, "External Names": _Z [N qualifiers] (length identifier)... */
#include "sim/image/mangled.h"

#include <string.h>

#include "base/text.h"

/* Read "4Raft". NULL: there is none. */
static const char *identifier(const char **at, int *length)
{
    const char *start = *at + (**at == 'L'); /* of internal linkage */
    for (*length = 0; *start >= '0' && *start <= '9' && *length < 1000;) {
        *length = 10 * *length + (*start++ - '0');
    }
    if (*length == 0 || strnlen(start, (size_t)*length) < (size_t)*length) {
        return NULL;
    }
    *at = start + *length;
    return start;
}

bool mangled_plain(const char *symbol, char *name, size_t bytes)
{
    static const char anonymous[] = "_GLOBAL__N";
    struct text text = {name, name + bytes};
    name[0] = '\0';
    if (strncmp(symbol, "_Z", 2) != 0) {
        text_put(&text, "%s", symbol);
        return true;
    }
    bool is_nested = symbol[2] == 'N';
    const char *at = symbol + 2 + is_nested, *last = NULL, *part;
    int length, last_length = 0;
    at += is_nested ? strspn(at, "rVKRO") : 0;
    while ((is_nested || !last) && (part = identifier(&at, &length)) != NULL) {
        if (strncmp(part, anonymous, strlen(anonymous)) != 0) {
            text_put(&text, "%s%.*s", last ? "::" : "", length, part);
            last = part;
            last_length = length;
        }
    }
    if (last && is_nested && (*at == 'C' || *at == 'D')) {
        text_put(&text, "::%s%.*s", *at == 'D' ? "~" : "", last_length, last);
    } else if (!last || strncmp(name, "__", 2) == 0 ||
               (is_nested && *at != 'E' && *at != 'I' && *at != 'B')) {
        name[0] = '\0';
        return false;
    }
    return true;
}
