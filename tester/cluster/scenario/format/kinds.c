/* kinds.c - the kinds of steps that a search tries, as words.
 * Layer: tester/cluster/scenario/format. See kinds.h. */
#include "tester/cluster/scenario/format/kinds.h"

#include <string.h>

#include "tester/cluster/scenario/format/scenario.h"

static bool find_kind(const char *word, size_t size, unsigned *kind)
{
    for (*kind = 0; *kind < SCENARIO_KINDS; *kind += 1) {
        const char *known = step_word((enum scenario_kind) * kind);
        if (kind_is(*kind, SEARCHED) && strlen(known) == size &&
            strncmp(known, word, size) == 0) {
            return true;
        }
    }
    return false;
}

bool kinds_read(const char *text, unsigned *kinds,
                char error[KINDS_ERROR_BYTES])
{
    for (*kinds = 0; *text; text += *text == ',') {
        size_t size = strcspn(text, ",");
        unsigned kind;
        if (!find_kind(text, size, &kind)) {
            snprintf(error, KINDS_ERROR_BYTES,
                     "'%.*s': must be some of elect, stand, lead, "
                     "submit, release, crash, crash_at, restart, snapshot, "
                     "append, get, change, disk, transfer and read_index, with "
                     "commas between them",
                     (int)size, text);
            return false;
        }
        *kinds |= 1U << kind;
        text += size;
    }
    if (*kinds & (1 << DO_APPEND | 1 << DO_GET) && *kinds >> DO_CHANGE != 0) {
        int first = DO_CHANGE + __builtin_ctz(*kinds >> DO_CHANGE);
        snprintf(error, KINDS_ERROR_BYTES,
                 "append and get are calls of a key/value service, below which "
                 "the search cannot try %s: leave that out",
                 step_word((enum scenario_kind)first));
        return false;
    }
    if (*kinds & (1 << DO_APPEND | 1 << DO_GET) &&
        *kinds & (1 << DO_SUBMIT | 1 << DO_SNAPSHOT)) {
        snprintf(error, KINDS_ERROR_BYTES,
                 "append and get are calls of a key/value service, "
                 "which submits and makes snapshots itself: leave out submit "
                 "and snapshot");
        return false;
    }
    return true;
}
