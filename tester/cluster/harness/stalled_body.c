/* stalled_body.c - the body of a test under policy stall-long.
 * Layer: tester/cluster/harness. See stalled_body.h. */
#include "tester/cluster/harness/stalled_body.h"

#include <string.h>

#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/partition.h"

/* Leaves the last agreement its 60 s within the time limit of a test. */
static const sim_ns body_limit = 120 * SIM_SECOND;
enum { POLL_MS = 100, LAST_STEPS_MS = 1000, PARKED_MS = 60000 };

static struct {
    const struct cluster *healer; /* NULL: the run has another policy */
    bool returned, given_up;
} body;

void stalled_body_step(const struct cluster *c)
{
    while (body.given_up && c != body.healer) {
        sleep_ms(PARKED_MS);
    }
}

/* Of the rules that steps check, these say nothing of time or of who leads. */
static bool holds_under_stalls(const char *rule)
{
    static const char *const rules[] = {
        "linearizability",
        "every append once and in order",
        "a get returns what was put",
        "a get returns a value",
        "a change is committed",
        "a server is made",
        "a clerk is made",
        "mutual exclusion",
    };
    for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++) {
        if (strcmp(rule, rules[i]) == 0) {
            return true;
        }
    }
    return false;
}

void stalled_body_excuse(const struct cluster *c, const char *rule)
{
    if (body.healer && c->lab->stalling && !holds_under_stalls(rule)) {
        body.given_up = true;
    }
    stalled_body_step(c);
}

static void run_body(struct cluster *c, void *unused)
{
    (void)unused;
    c->lab->test->body(c);
    body.returned = true;
}

static void heal(struct cluster *c)
{
    set_long_stalls(c, false);
    sleep_ms(LAST_STEPS_MS); /* a step of the body may be starting a server */
    set_reliable(c, true);
    set_long_reordering(c, false);
    for (int i = 0; i < server_count(c); i++) {
        if (!is_running(c, i)) {
            start_server(c, i);
        }
    }
    connect_all(c);
}

static void check_progress(struct cluster *c)
{
    if (strcmp(c->lab->test->part, "2A") == 0) { /* there is no log yet */
        check_one_leader(c);
        return;
    }
    if (!c->lab->test->service) {
        agree(c, random_value(c), ALL_SERVERS, RETRY);
        return;
    }
    struct client *client = client_new(c, NULL);
    kv_put(c, client, "after the stalls", "healed");
    kv_check(c, client, "after the stalls", "healed");
    client_free(c, client);
    check_linearizable(c);
}

void stalled_body_run(struct cluster *c)
{
    body.healer = c;
    struct helper *helper = spawn(c, run_body, NULL);
    while (!body.returned && !body.given_up) {
        sleep_ms(POLL_MS);
        body.given_up |= sim_now() > body_limit;
    }
    heal(c);
    check_progress(c);
    if (body.returned) {
        join(helper);
    } else {
        shutdown_all(c); /* no orderly end while its threads may still call */
    }
}
