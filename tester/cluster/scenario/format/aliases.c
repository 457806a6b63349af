/* aliases.c - words such as "follower" that stand for a server in a timed step.
 * Layer: tester/cluster/scenario/format. See aliases.h. */
#include "tester/cluster/scenario/format/aliases.h"

#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/table.h"

static const struct {
    const char *word, *phrase;
} aliases[ALIASES_END] = {
    [ALIAS_FOLLOWER] = {"follower", "the first follower"},
    {"follower2", "the second follower"},
    {"follower3", "the third follower"},
    {"follower4", "the fourth follower"},
    {"follower5", "the fifth follower"},
    {"follower6", "the sixth follower"},
    {"follower7", "the seventh follower"},
    {"follower8", "the eighth follower"},
    [ALIAS_OLD_LEADER] = {"old-leader", "the old leader"},
    [ALIAS_LEADER] = {"leader", "the leader"},
    [ALIAS_OTHERS] = {"others", "the others"},
};

uint32_t alias_followers(int servers)
{
    LAB_ASSERT(servers >= 1 && servers <= SCENARIO_SERVERS_MAX);
    return ((UINT32_C(1) << (servers - 1)) - 1) << ALIAS_FOLLOWER;
}

bool alias_exists(int alias, int servers)
{
    return alias >= ALIAS_OLD_LEADER ||
           has_alias(alias_followers(servers), alias);
}

const char *alias_word(int alias)
{
    LAB_ASSERT(alias >= ALIAS_FOLLOWER && alias < ALIASES_END);
    return aliases[alias].word;
}

const char *alias_phrase(int alias)
{
    LAB_ASSERT(alias >= ALIAS_FOLLOWER && alias < ALIASES_END);
    return aliases[alias].phrase;
}

static bool is_word(const char *word, size_t length, const char *known)
{
    return strlen(known) == length && strncmp(word, known, length) == 0;
}

int alias_of(const char *word, size_t length)
{
    for (int alias = ALIAS_FOLLOWER; alias < ALIASES_END; alias++) {
        if (is_word(word, length, aliases[alias].word)) {
            return alias;
        }
    }
    return is_word(word, length, "follower1") ? ALIAS_FOLLOWER : -1;
}

bool key_names_servers(const struct key *key)
{
    return key->type == KEY_SERVER || key->type == KEY_LEADER ||
           key->type == KEY_SERVERS || key->type == KEY_SET ||
           key->type == KEY_MEMBERS;
}

static uint32_t names_at(const struct scenario_step *step,
                         const struct key *key)
{
    const void *at = (const char *)step + key->offset;
    if (key->type == KEY_SERVER || key->type == KEY_LEADER) {
        int server = *(const int *)at;
        return 1U << (server == THE_LEADER ? ALIAS_LEADER : server);
    }
    return key_names_servers(key) ? *(const uint32_t *)at : 0;
}

uint32_t step_names(const struct scenario_step *step)
{
    uint32_t names = (uint32_t)step->leader << ALIAS_LEADER;
    LAB_ASSERT(kind_is(step->kind, ALIASED));

    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        names |= names_at(step, key);
    }
    return names;
}

/* A step without a time may number more servers than there is room for below
 * the aliases. */
uint32_t aliases_at(const struct scenario_step *step, const struct key *key)
{
    bool has_aliases = kind_is(step->kind, ALIASED) && step->at_ns > 0;
    return has_aliases ? aliases_in(names_at(step, key)) : 0;
}
