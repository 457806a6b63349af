/* rules.h - which commands of a state machine may change places.
 * Layer: traft. docs/traft.md.
 *
 * Every node of a cluster has the same rules. They are asked about commands of
 * the application only; the node itself knows what no-ops and configurations
 * do. */
#ifndef TRAFT_RULES_H
#define TRAFT_RULES_H

#include <stdbool.h>

#include "traft/record.h"

#ifdef __cplusplus
extern "C" {
#endif

struct tr_rules {
    /* Must both be executed in the same order everywhere? Symmetric, and
     * required. */
    bool (*interferes)(const struct tr_record *a, const struct tr_record *b);
    /* Can nobody notice the earlier one, neither by state nor by an answer,
     * once the later one is executed? Transitive. Both interfere, and whatever
     * interferes with the earlier one also does with the later one. NULL: no
     * command overrides another. */
    bool (*overrides)(const struct tr_record *later,
                      const struct tr_record *earlier);
};

/* A map from keys to values. "get" does not change it, any other command may.
 * Commands of one key interfere unless both get; so do two of one client, whose
 * session is state as well. "set" overrides "set" of the same key, both without
 * a session. */
extern const struct tr_rules tr_map_rules;

#ifdef __cplusplus
}
#endif

#endif
