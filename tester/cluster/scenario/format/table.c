/* table.c - the keys of scenario files.
 * Layer: tester/cluster/scenario/format. See table.h. */
#include "tester/cluster/scenario/format/table.h"

#include <string.h>

#include "base/assert.h"

#define AT(field)                offsetof(struct scenario_step, field)
#define NAMED(type, name, field) {#name, KEY_##type, AT(field), .needed = true},
#define MAY_NAMED(type, name, field)                                           \
    {#name, KEY_##type, AT(field), .needed = false},
#define NEED(type, field) NAMED(type, field, field)
#define MAY(type, field)  MAY_NAMED(type, field, field)
#define KEY_WITH(type, name, field, ...)                                       \
    {#name, KEY_##type, AT(field), __VA_ARGS__},
#define EITHER(type, name, other, field)                                       \
    KEY_WITH(type, name, field, .needed = true, .alias = #other)
#define NUMBER(name, field, from, to)                                          \
    KEY_WITH(NUMBER, name, field, .needed = true, .least = from, .most = to)
#define MAY_NUMBER(name, field, from, to)                                      \
    KEY_WITH(NUMBER, name, field, .least = from, .most = to)
#define ARG_WITH(type, name, field, ...)                                       \
    KEY_WITH(type, name, field, .is_argument = true, __VA_ARGS__)
#define ARG(type, name, field) ARG_WITH(type, name, field, .needed = true)
#define ARG_NUMBER(name, field, from, to)                                      \
    ARG_WITH(NUMBER, name, field, .needed = true, .least = from, .most = to)
#define ROW(word, traits, sentence, ...)                                       \
    {word, sentence, traits, {NAMED(DO, do, kind) __VA_ARGS__ MAY(TEXT, note)}},

/* What follows from the column "timing" of steps.def. */
#define KEY_OF_UNTIMED
#define KEY_OF_TIMED(player, row)         MAY(TIME, at_ns)
#define KEY_OF_ONLY_TIMED(player, row)    NEED(TIME, at_ns)
#define TRAITS_OF_UNTIMED                 0
#define TRAITS_OF_TIMED(player, row)      ROW_##row
#define TRAITS_OF_ONLY_TIMED(player, row) ROW_##row
#define ROW_QUOTED                        IS_QUOTED
#define ROW_BY_EFFECTS                    0

#define STEP(id, word, traits, ...)                                            \
    _Static_assert(!((traits)&SEARCHED) || DO_##id < 32,                       \
                   "a search keeps its kinds as bits");
#include "tester/cluster/scenario/format/steps.def"
#undef STEP

const struct step_row step_table[ALL_SCENARIO_KINDS] = {
#define STEP(id, word, traits, player, timing, sentence, ...)                  \
    ROW(word, (traits) | TRAITS_OF_##timing, sentence,                         \
        __VA_ARGS__ KEY_OF_##timing MAY(FLAG, may_refuse))
#include "tester/cluster/scenario/format/steps.def"
#undef STEP
#define STEP(id, word, traits, call, slot, sentence, ...)                      \
    ROW(word, traits, sentence, __VA_ARGS__ MAY(MS, after_ms))
#include "tester/cluster/scenario/format/like_steps.def"
};

#define KEY(name, type, field)                                                 \
    {                                                                          \
        name, KEY_##type, offsetof(struct scenario, field), .needed = false    \
    }

static const struct key network_keys[] = {
    KEY("latency_us", RANGE, network.latency_us),
    {.name = NULL},
};

static const struct key breaks_keys[] = {
    KEY("verdict", TEXT, breaks.verdict), KEY("rule", TEXT, breaks.rule),
    KEY("detail", TEXT, breaks.detail),   KEY("at_step", COUNT, breaks.at_step),
    KEY("index", COUNT, breaks.index),    {.name = NULL},
};

static const struct key origin_keys[] = {
    KEY("by", TEXT, origin.by),
    KEY("impl", TEXT, origin.impl),
    KEY("raftlab", TEXT, origin.raftlab),
    KEY("hash", TEXT, origin.hash),
    {.name = NULL},
};

const struct key file_keys[] = {
    {"format", KEY_FORMAT, .needed = true},
    {"title", KEY_TEXT, offsetof(struct scenario, title), .needed = true},
    KEY("lab", TEXT, lab),
    KEY("like", TEXT, like),
    {"servers", KEY_SIZE, offsetof(struct scenario, servers), .needed = true},
    KEY("names", TEXT, names),
    KEY("groups", GROUPS, groups),
    KEY("clerks", CLERKS, clerks),
    KEY("voters", MEMBERS, voters),
    KEY("first_groups", GROUP_SET, first_groups),
    KEY("seed", SEED, seed),
    KEY("seeds", COUNT, seeds),
    KEY("test_seed", SEED, test_seed),
    {"rotation", KEY_NUMBER, offsetof(struct scenario, rotation),
     .most = LIKE_SERVERS_MAX - 1},
    KEY("policy", POLICY, policy),
    {"network", KEY_OBJECT, .inner = network_keys},
    KEY("drops", FLAG, drops),
    KEY("unreachable", UNREACHABLE, unreachable),
    KEY("watch_saves", FLAG, watch_saves),
    KEY("watch_silences", FLAG, watch_silences),
    KEY("no_snapshots", FLAG, no_snapshots),
    KEY("draw_snapshots", FLAG, draw_snapshots),
    {"draw_delay_ms", KEY_NUMBER, offsetof(struct scenario, draw_delay_ms),
     .most = SCENARIO_DELAY_MS_MAX},
    KEY("snapshot_every", COUNT, snapshot_every),
    KEY("service", SERVICE, service),
    KEY("max_raft_state", COUNT, max_raft_state),
    {"steps", KEY_STEPS, .needed = true},
    KEY("then_ms", COUNT, then_ms),
    {"breaks", KEY_OBJECT, .inner = breaks_keys},
    KEY("minimal", TEXT, minimal),
    {"origin", KEY_OBJECT, .inner = origin_keys},
    {.name = NULL},
};

const char *const policy_words[] = {"random",     "fifo", "pct", "stall",
                                    "stall-long", "pos",  "surw"};

#define WORDS(first, ...)                                                      \
    {                                                                          \
        (const char *const[]){__VA_ARGS__}, (first),                           \
            sizeof((const char *[]){__VA_ARGS__}) / sizeof(const char *)       \
    }

static const struct words words[KEY_OBJECT + 1] = {
    [KEY_LINK] = WORDS(0, "open", "cut", "held"),
    [KEY_DISK] = WORDS(0, "open", "held", "failing"),
    [KEY_KINDS] = WORDS(1, "requests", "replies"),
    [KEY_EXPECTED] = WORDS(0, "a commit", "no new leader",
                           "an answer to each call", "an end to the lag"),
    [KEY_TRIGGER] = WORDS(1, "a request", "a new request", "a reply", "a save",
                          "an apply", "a commit", "a new term", "a new leader"),
    [KEY_PART] = WORDS(0, "disk", "service", "network"),
    [KEY_SERVICE] = WORDS(1, "kvraft", "kvraft1", "rsm"),
    [KEY_POINT] = WORDS(0, "before save", "after save", "before send",
                        "after send", "before reply", "after reply"),
    [KEY_POLICY] = {policy_words, 0, POLICY_WORDS},
    [KEY_MESSAGE] = WORDS(0, "request", "reply"),
    [KEY_FAULTS] = WORDS(0, "lost", "unanswered", "delayed", "answered late",
                         "orphaned", "answered late by the test", "repeated",
                         "released at events", "released at the end",
                         "overtaken by later calls", "only between groups",
                         "only in moves", "only about configurations"),
    [KEY_NETWORK] = WORDS(0, "unreliable", "reliable"),
    [KEY_SWITCH] = WORDS(0, "off", "on"),
    [KEY_DEMAND] = WORDS(0, "progress", "a leader", "an answer to each call",
                         "convergence"),
    [KEY_WHO] = WORDS(0, "the leader", "a follower", "every server"),
    [KEY_HOW] =
        WORDS(0, "paused", "down", "cut off", "unable to call its peers",
              "slow to save", "slow to apply"),
    [KEY_TRAFFIC] = WORDS(1, "requests", "replies", "messages"),
    [KEY_FATE] = WORDS(0, "delivered", "lost"),
    [KEY_UNREACHABLE] = WORDS(1, "fail", "hang", "drawn"),
    [KEY_MINORITY] = WORDS(0, "down", "cut off from its peers"),
};

struct words words_of(enum key_type type)
{
    return words[type];
}

const char *word_of(enum key_type type, int value)
{
    int at = value - words[type].first;
    return at >= 0 && at < words[type].count ? words[type].list[at] : NULL;
}

const struct key *step_key(enum scenario_kind kind, const char *name)
{
    const struct key *key = step_table[kind].keys;
    while (key->name && strcmp(key->name, name) != 0) {
        key++;
    }
    return key->name ? key : NULL;
}

void step_get_arguments(const struct scenario_step *step, int64_t *args)
{
    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        if (key->is_argument) {
            *args++ = *(const int *)((const char *)step + key->offset);
        }
    }
}

void step_set_arguments(struct scenario_step *step, const int64_t *args)
{
    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        if (key->is_argument) {
            *(int *)((char *)step + key->offset) = (int)*args++;
        }
    }
}

bool step_takes_arguments(enum scenario_kind kind, const int64_t *args)
{
    for (const struct key *key = step_table[kind].keys; key->name; key++) {
        if (!key->is_argument) {
            continue;
        }

        int64_t value = *args++;
        if (key->type == KEY_NUMBER &&
            (value < key->least || value > key->most)) {
            return false;
        }
    }
    return true;
}

bool kind_is(enum scenario_kind kind, unsigned traits)
{
    LAB_ASSERT(kind < ALL_SCENARIO_KINDS);
    return (step_table[kind].traits & traits) != 0;
}

const char *step_word(enum scenario_kind kind)
{
    LAB_ASSERT(kind < ALL_SCENARIO_KINDS);
    return step_table[kind].word;
}
