/* aliases.h - words such as "follower" that stand for a server in a timed step.
 * Layer: tester/cluster/scenario/format. Thread-safe; nothing blocks. Texts are
 * static.
 *
 * An alias is kept as a number above those of the servers, so a set may have
 * both. victims.h finds the servers that they stand for. */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_ALIASES_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_ALIASES_H

#include "tester/cluster/scenario/format/scenario.h"

enum alias {
    ALIAS_FOLLOWER = 16, /* and one more for each further follower */
    ALIAS_OLD_LEADER = ALIAS_FOLLOWER + SCENARIO_SERVERS_MAX - 1,
    ALIAS_LEADER,
    ALIAS_OTHERS, /* at one end of "links": all that are not at the other */
    ALIASES_END,
};

#define NUMBERED_SERVERS ((UINT32_C(1) << ALIAS_FOLLOWER) - 1)

/* The two parts of a set of names, which may have both. */
static inline uint32_t numbered_in(uint32_t names)
{
    return names & NUMBERED_SERVERS;
}

static inline uint32_t aliases_in(uint32_t names)
{
    return names & ~NUMBERED_SERVERS;
}

static inline bool has_alias(uint32_t names, int alias)
{
    return (names >> alias & 1) != 0;
}

/* Is this value of a key "server" an alias? */
static inline bool is_alias(int server)
{
    return server >= ALIAS_FOLLOWER;
}

/* The aliases of all followers in a cluster of this size, as a set. */
uint32_t alias_followers(int servers);

/* Has a cluster of this size enough followers for the alias? */
bool alias_exists(int alias, int servers);

/* The word in files and options, such as "leader", and the phrase in sentences,
 * such as "the leader". */
const char *alias_word(int alias);
const char *alias_phrase(int alias);

/* The alias with this word; -1: there is none. */
int alias_of(const char *word, size_t length);

/* All servers and aliases that such a step names, as a set. */
uint32_t step_names(const struct scenario_step *step);

/* The aliases in one member of any step, as a set. */
struct key;
uint32_t aliases_at(const struct scenario_step *step, const struct key *key);

/* Is the key's value a server, or a set of them? */
bool key_names_servers(const struct key *key);

#endif
