/* rsm_calls.c - submits commands to an rsm, and checks their results.
 * Layer: tester/cluster/harness. See rsm_calls.h. */
#include "tester/cluster/harness/rsm_calls.h"

#include <inttypes.h>
#include <string.h>

#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/harness/servers.h"

enum { INCREMENTS_MAX = 32768 }; /* more than any test executes */

/* What rsm_submit() has returned so far. A process has one run. */
static struct {
    uint64_t highest;
    uint8_t
        given[INCREMENTS_MAX / 8]; /* a bit for each value of an increment */
} results;

/* The counter never falls, and each increment has a value of its own. `before`
 * is the highest result that had been returned when this was submitted. */
static void check_result(struct cluster *c, char what, uint64_t before,
                         uint64_t value)
{
    bool increments = what == COUNTER_INC;
    REQUIRE(c, value < INCREMENTS_MAX, COUNTER_RULE,
            "rsm_submit returned %" PRIu64 ", which no counter has reached",
            value);
    REQUIRE(c, value >= before + increments, COUNTER_RULE,
            "%s returned %" PRIu64 ", but the counter had reached %" PRIu64
            " before it was submitted\nrsm_submit must return the result of "
            "its own command",
            increments ? "an increment" : "a read", value, before);
    REQUIRE(c, !increments || !(results.given[value / 8] >> value % 8 & 1),
            COUNTER_RULE,
            "two increments have both returned %" PRIu64
            "\nrsm_submit must return the result of its own command, not that "
            "of an equal one",
            value);
    results.given[value / 8] |= (uint8_t)(increments << value % 8);
    results.highest = value > results.highest ? value : results.highest;
}

bool counter_submit(struct cluster *c, int server, char what, uint64_t *value)
{
    struct bytes result = {NULL, 0};
    char command[COUNTER_BYTES];
    uint64_t before = results.highest;
    bool done = false;
    /* Another thread of the test may still be waiting for rsm_make(). */
    if (!is_running(c, server) || !c->lab->servers[server].rsm) {
        return false;
    }
    memset(command, what, sizeof(command));
    server_submit(&c->lab->servers[server], bytes_of(command, sizeof(command)),
                  &result, &done);
    if (done) {
        REQUIRE(c, result.size == sizeof(*value), COUNTER_RULE,
                "rsm_submit returned a result of %zu bytes, but the machine "
                "returned %zu",
                result.size, sizeof(*value));
        memcpy(value, result.data, sizeof(*value));
        /* No machine executes a decrement; its test has a rule for that. */
        if (what != COUNTER_DEC) {
            check_result(c, what, before, *value);
        }
    }
    bytes_free(&result);
    return done;
}

uint64_t counter_highest_result(void)
{
    return results.highest;
}
