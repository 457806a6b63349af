/* condense.c - a transcribed scenario of shardkv1, in the lab's own words.
 * Layer: tester/debug/shrink. See condense.h. */
#include "tester/debug/shrink/condense.h"

#include "base/assert.h"
#include "base/text.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/test.h"

struct condensing {
    uint64_t current, announced; /* owners, as announce_owners() takes them */
    uint32_t unstarted;          /* servers */
};

static int owner_in(uint64_t owners, int shard)
{
    return (int)(owners >> OWNER_BITS * shard) & ((1 << OWNER_BITS) - 1);
}

static uint32_t down_at_first(const struct lab_test *test)
{
    uint32_t down = 0;
    int first = 0;
    for (const struct lab_groups *kind = test->groups; kind->count; kind++) {
        int count = kind->count * kind->servers;
        down |= kind->down ? ((1U << count) - 1) << first : 0;
        first += count;
    }
    return down;
}

static void reword_change(struct condensing *in, struct scenario_step *step)
{
    enum { TEXT_BYTES = 4 * LIKE_SHARDS_MAX };
    char owners[TEXT_BYTES] = "";
    struct text text = {owners, owners + sizeof(owners)};
    int moved = 0, last = 0;
    for (int i = 0; i < LIKE_SHARDS_MAX; i++) {
        text_put(&text, "%s%d", i > 0 ? " " : "", owner_in(in->announced, i));
        if (owner_in(in->announced, i) != owner_in(in->current, i)) {
            moved++;
            last = i;
        }
    }
    in->current = in->announced;

    bytes_free(&step->value);
    bytes_free(&step->key_bytes);
    step->kind = moved == 1 ? LIKE_MOVE_SHARD : LIKE_REASSIGN;
    step->reshard.groups = 0;
    step->reshard.times = 0;
    if (moved == 1) {
        step->shard = last;
        step->group = owner_in(in->announced, last);
    } else {
        step->key_bytes = bytes_of_text(lab_xstrdup(owners));
    }
}

/* Return whether the step is still needed. */
static bool reword(struct condensing *in, struct scenario_step *step)
{
    uint32_t server = 1U << step->server;
    switch (step->kind) {
    case LIKE_CONFIGURATION:
        in->announced = step->owners;
        return false;
    case LIKE_INIT:
        in->current = in->announced;
        return false;
    case LIKE_CHANGE:
        reword_change(in, step);
        return true;
    case LIKE_RESTART:
        server &= in->unstarted;
        in->unstarted &= ~server;
        return server == 0;
    default:
        return true;
    }
}

bool condense(struct scenario *scenario)
{
    if (!scenario_has(scenario, LIKE_INIT)) {
        return false;
    }

    struct condensing in = {.unstarted = down_at_first(scenario->test)};
    size_t kept = 0;
    int wait_ms = 0;
    for (size_t i = 0; i < scenario->count; i++) {
        struct scenario_step step = scenario->steps[i];
        wait_ms += step.after_ms;
        if (reword(&in, &step)) {
            step.after_ms = wait_ms;
            wait_ms = 0;
            scenario->steps[kept++] = step;
        } else {
            step_release(&step);
        }
    }

    scenario->count = kept;
    scenario->first_groups = 1U << 1;
    return true;
}
