/* steps.c - the steps of a test: their table, their words, and the last ones.
 * Layer: tester/cluster/harness. See steps.h. */
#include "tester/cluster/harness/steps.h"

#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

#include "base/assert.h"
#include "labrpc/network.h"
#include "sim/node.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/observe.h"
#include "tester/util/quoted.h"
#include "tester/util/server_names.h"

#define MUTE            .sentence = NULL,
#define SAYS(text)      .sentence = (text),
#define OR(n, is, text) .argument = (n), .value = (is), .otherwise = (text),
#define DID(verb)       .did = (verb),
#define STEP(id, word, bits, words, ...)                                       \
    {.kind = STEP_##id, .name = (word), .traits = (bits), words},
static const struct step_type types[] = {
#include "tester/cluster/harness/steps.def"
    {.kind = STEP_KINDS, .name = ""},
};

/* Every step of every run comes here, so the last row that was found for a name
 * of the same length and initial is tried first. */
const struct step_type *step_type_of(const char *name)
{
    static atomic_uchar rows[256];
    _Static_assert(STEP_KINDS <= UCHAR_MAX, "a byte holds a row");
    atomic_uchar *row = &rows[(13 * strlen(name) + (uint8_t)name[0]) % 256];

    const struct step_type *type = &types[*row];
    if (strcmp(name, type->name) == 0) {
        return type;
    }

    type = types;
    while (type->kind != STEP_KINDS &&
           (name[0] != type->name[0] || strcmp(name, type->name) != 0)) {
        type++;
    }
    *row = (unsigned char)type->kind;
    return type;
}

/* ---- Sentences ------------------------------------------------------------*/

struct step_facts step_facts_of(int server, const struct step_arg *args)
{
    struct step_facts facts = {.server = server};
    for (int i = 0; i < STEP_ARGS && args[i].name; i++) {
        facts.args[i] = args[i].value;
    }
    return facts;
}

const char *stop_point_text(int64_t point)
{
    static const char *const texts[SIM_STOP_POINTS] = {
        [SIM_BEFORE_SAVE] = "before save",   [SIM_AFTER_SAVE] = "after save",
        [SIM_BEFORE_SEND] = "before send",   [SIM_AFTER_SEND] = "after send",
        [SIM_BEFORE_REPLY] = "before reply", [SIM_AFTER_REPLY] = "after reply",
    };
    return texts[(unsigned)point % SIM_STOP_POINTS];
}

static void put_disturbance(struct text *text, unsigned bits, int64_t most_ms)
{
    static const struct {
        unsigned bits;
        const char *word;
    } kinds[] = {
        {LOSE_REQUEST | LOSE_REPLY, "lost"},
        {DELAY_REQUEST | DELAY_REPLY | DELAY_TESTER, "delayed"},
        {ORPHAN_REQUEST, "handled after their call has failed"},
        {REPEAT_REQUEST, "repeated"},
    };
    unsigned left = bits & MESSAGE_FAULTS;
    text_put(text, "%s", left ? "" : "left alone");
    for (size_t i = 0; left != 0; i++) {
        bool is_there = (left & kinds[i].bits) != 0;
        left &= ~kinds[i].bits;
        if (is_there) {
            text_put(text, "%s%s", kinds[i].word, left ? " or " : "");
        }
    }
    if (bits & MESSAGE_FAULTS & ~kinds[0].bits) {
        text_put(text, ", up to %d ms late", (int)most_ms);
    }
    if (bits & BY_KIND) {
        text_put(text, ", with one fate for each method and link");
    }
    if (bits & BETWEEN_GROUPS) {
        text_put(text, ", except within a group");
    }
    if (bits & OF_MOVES) {
        text_put(text, ", if they belong to a move");
    }
    if (bits & OF_CONFIGURATIONS) {
        text_put(text, ", if they are about configurations");
    }
}

static void put_rate(struct text *text, double numerator, double denominator)
{
    double percent = 100 * (numerator - denominator) / denominator;
    if (numerator == denominator) {
        text_put(text, "at the true speed");
    } else {
        text_put(text, "%.4g%% %s", fabs(percent),
                 percent < 0 ? "slow" : "fast");
    }
}

static void put_host(struct text *text, int host)
{
    if (host >= 0) {
        text_put(text, "server %d", host);
    } else {
        text_put(text, host == LABRPC_ANY_HOST ? "all" : "clerks");
    }
}

void step_say(struct text *text, const struct step_type *type,
              const struct step_facts *facts)
{
    const int64_t *args = facts->args;
    const char *at = type->otherwise && args[type->argument] == type->value
                         ? type->otherwise
                         : type->sentence;
    for (; at && *at != '\0'; at++) {
        if (*at == '#') {
            text_put(text, "{");
            put_servers(text, (uint32_t)args[*++at - '0'], LONG_ROW, ", ");
            text_put(text, "}");
        } else if (*at == '~') {
            text_put(text, "%.1f ms", (double)args[*++at - '0'] / 1e6);
        } else if (*at == '@') {
            text_put(text, "%s", stop_point_text(args[*++at - '0']));
        } else if (*at == '!') {
            put_disturbance(text, (unsigned)args[*++at - '0'], args[3]);
        } else if (*at == '%') {
            const int64_t *rate = &args[*++at - '0'];
            put_rate(text, (double)rate[0], (double)rate[1]);
        } else if (*at == '^') {
            double ms = (double)args[*++at - '0'];
            text_put(text, "%.0f ms %s", fabs(ms), ms < 0 ? "back" : "forward");
        } else if (*at == '&') {
            put_host(text, (int)args[*++at - '0']);
        } else if (*at == '*') {
            text_put(text, "%g%%", (double)args[*++at - '0'] / 1e4);
        } else if (*at != '$') {
            text_put(text, "%c", *at);
        } else if (*++at == 's') {
            text_put(text, "%d", facts->server);
        } else if (*at == 'c') {
            text_put(text, facts->server < 0 ? "a clerk" : "server %d",
                     facts->server);
        } else if (*at == 'k' || *at == 'v') {
            text_put(
                text, "%s",
                quoted(*at == 'k' ? facts->key : facts->value, QUOTED_SHORT)
                    .text);
        } else {
            text_put(text, "%" PRId64, args[*at - '0']);
        }
    }
}

/* ---- The last steps -------------------------------------------------------*/

/* Steps this close to each other are one go: only scheduling lies between. */
static const sim_ns one_go = 10 * SIM_MS;

/* Add a step to one server. */
static void add(struct steps *steps, enum step_kind kind, int server)
{
    uint64_t bit = UINT64_C(1) << (server & 63);
    sim_ns now = sim_now();
    uint32_t kept = steps->count < STEPS_KEPT ? steps->count : STEPS_KEPT;
    LAB_ASSERT(server >= 0 && server < 64);
    for (uint32_t i = 1; i <= kept; i++) {
        struct step *step = &steps->kept[(steps->count - i) % STEPS_KEPT];
        if (now - step->at > one_go || !(step->servers & bit)) {
            continue;
        }
        if (step->kind == STEP_RESTART && kind == STEP_CONNECT) {
            return;
        }
        step->servers &= ~bit; /* what follows says more */
    }
    for (;
         kept > 0 && steps->kept[(steps->count - 1) % STEPS_KEPT].servers == 0;
         kept--) {
        steps->count--;
    }
    struct step *last = &steps->kept[(steps->count - 1) % STEPS_KEPT];
    if (kept > 0 && last->kind == kind && now - last->at <= one_go) {
        last->servers |= bit;
        return;
    }
    steps->kept[steps->count++ % STEPS_KEPT] = (struct step){now, bit, kind};
}

/* A partition replaces the one before it, so their sides must not be joined. */
static void drop_partitions_of_this_go(struct steps *steps)
{
    for (size_t i = 0; i < STEPS_KEPT; i++) {
        struct step *step = &steps->kept[i];
        if (step->kind == STEP_PARTITION && sim_now() - step->at <= one_go) {
            step->servers = 0;
        }
    }
}

/* Does the step change anything? */
static bool is_news(struct steps *steps, enum step_kind kind, int server,
                    int64_t argument)
{
    uint64_t bit = UINT64_C(1) << server;
    bool was_cut = (steps->cut & bit) != 0;
    switch (kind) {
    case STEP_CONNECT:
        steps->cut &= ~bit;
        return was_cut;
    case STEP_DISCONNECT:
        steps->cut |= bit;
        return !was_cut;
    case STEP_CRASH:
        steps->cut |= bit;
        return true;
    case STEP_RESTART:
        return argument > 1; /* the server's life */
    default:
        return true;
    }
}

void steps_note(struct steps *steps, int servers, const struct step_type *type,
                int server, int64_t argument)
{
    uint64_t side = (uint64_t)argument; /* of a partition */
    enum step_kind kind = type->kind;
    bool splits = kind == STEP_PARTITION && side != 0 &&
                  __builtin_popcountll(side) < servers;
    bool joins =
        !splits && (kind == STEP_PARTITION || kind == STEP_CONNECT_ALL);
    bool heals = joins && (steps->is_split || steps->cut != 0);

    if (splits) {
        drop_partitions_of_this_go(steps);
    }
    for (int i = 0; i < servers; i++) {
        if (heals || (splits && (side >> i & 1))) {
            steps->cut &= ~(UINT64_C(1) << i);
            add(steps, heals ? STEP_CONNECT : STEP_PARTITION, i);
        }
    }
    steps->is_split =
        !joins && (steps->is_split || splits || kind == STEP_CUT_CALLS);
    if (server >= 0 && type->did && is_news(steps, kind, server, argument)) {
        add(steps, kind, server);
    }
}

bool put_groups(struct text *text, uint64_t servers, const struct gids *gids)
{
    int found[64], count = 0;
    for (uint64_t rest = servers; rest != 0; count++) {
        uint64_t group = 0;
        found[count] = gids->of[__builtin_ctzll(rest)];
        for (int i = 0; i < 64; i++) {
            group |= (uint64_t)(gids->of[i] == found[count]) << i;
        }
        if (found[count] <= 0 || (group & ~servers) != 0) {
            return false;
        }
        rest &= ~group;
    }
    for (int i = 0; i < count; i++) {
        const char *before = i > 0 ? ", " : count > 1 ? "groups " : "group ";
        text_put(text, "%s%d", i > 0 && i == count - 1 ? " and " : before,
                 found[i]);
    }
    return count > 0;
}

static void put_step(struct text *text, const struct step *step, int servers,
                     const struct gids *gids)
{
    const char *did = types[(unsigned)step->kind % STEP_KINDS].did;
    bool many = (step->servers & (step->servers - 1)) != 0;
    bool all = servers > 0 && servers < 64 &&
               step->servers == (UINT64_C(1) << servers) - 1;
    text_put(text, "%s ", did ? did : "changed");
    if (all) {
        text_put(text, "all servers");
    } else if (!put_groups(text, step->servers, gids)) {
        text_put(text, many ? "servers " : "server ");
        put_servers(text, step->servers, LONG_ROW, ", ");
    }
    text_put(text, "%s at %.3f s",
             step->kind == STEP_PARTITION ? " from the others" : "",
             (double)step->at / 1e9);
}

void steps_text(const struct steps *steps, int servers, const struct gids *gids,
                char *text, size_t bytes)
{
    const struct step *shown[STEPS_SHOWN];
    uint32_t kept = steps->count < STEPS_KEPT ? steps->count : STEPS_KEPT;
    int count = 0;
    for (uint32_t i = 1; i <= kept && count < STEPS_SHOWN; i++) {
        const struct step *step = &steps->kept[(steps->count - i) % STEPS_KEPT];
        if (step->servers != 0) {
            shown[count++] = step;
        }
    }
    struct text to = {text, text + bytes};
    text[0] = '\0';
    while (count > 0) {
        put_step(&to, shown[--count], servers, gids);
        text_put(&to, "%s", count > 0 ? ", then " : "");
    }
}
