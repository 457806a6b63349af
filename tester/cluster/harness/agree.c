/* agree.c - submits commands and waits until they are applied.
 * Layer: tester/cluster/harness. See agree.h; numbers: docs/labs.md §3.3, "one"
 * and "wait". */
#include "tester/cluster/harness/agree.h"

#include <inttypes.h>

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/harness/servers.h"
#include "tester/cluster/oracle/oracle.h"

/* The reasons are in tester/cluster/oracle/README.md, "How long a test waits".
 */
static const sim_ns agree_limit = 60 * SIM_SECOND; /* in all */
static const sim_ns agree_window = 2 * SIM_SECOND; /* for one submission */
static const sim_ns agree_poll = 20 * SIM_MS;
static const sim_ns leader_pause = 50 * SIM_MS;
static const sim_ns wait_first = 10 * SIM_MS; /* doubles with each poll */
static const sim_ns wait_most = SIM_SECOND;   /* while below this */
enum { WAIT_POLLS = 53 };                     /* 60 s */

static const struct sim_event_kind event_submit = {
    "submit", {"server", "value", "index", "term"}};

/* ---- Submitting ---------------------------------------------------------*/

/* Submit to one server; false if it does not lead. */
static bool offer(struct cluster *c, int index, uint64_t value,
                  struct bytes command, struct raft_start *start)
{
    struct server *server = &c->lab->servers[index];
    bool taken =
        server_start(c->lab, server, command, start) && start->is_leader;
    if (taken) {
        sim_event(&event_submit, (uint64_t)index, value, start->index,
                  start->term);
    }
    return taken;
}

bool cluster_offer(struct cluster *c, int server, struct bytes packed,
                   struct raft_start *start)
{
    struct command command = {.value = 0};
    command_unpack(packed, &command);
    return offer(c, server, command.value, packed, start);
}

struct raft_start cluster_submit(struct cluster *c, int server, uint64_t value)
{
    uint8_t command[COMMAND_BYTES];
    struct raft_start start;
    command_pack_plain(value, command);
    if (lab_server(c->lab, server)->raft &&
        offer(c, server, value, bytes_of(command, sizeof(command)), &start)) {
        return start;
    }
    return (struct raft_start){.is_leader = false};
}

struct command_name command_name(const struct cluster *c, uint64_t value)
{
    return oracle_name(c->lab->oracle, value);
}

/* Submit to one server after the other, beginning behind *last, until one takes
 * the command. */
static bool offer_around(struct cluster *c, struct command command,
                         struct bytes packed, int *last, uint64_t *index)
{
    struct lab *lab = c->lab;
    for (int i = 0; i < lab->count; i++) {
        struct raft_start start;
        *last = (*last + 1) % lab->count;
        if (server_answers(&lab->servers[*last]) &&
            offer(c, *last, command.value, packed, &start)) {
            *index = start.index;
            return true;
        }
    }
    return false;
}

/* ---- Agreement ----------------------------------------------------------*/

static bool is_agreed(const struct oracle *oracle, uint64_t index,
                      struct command command, int expected)
{
    int count = oracle_committed(oracle, index);
    if (count == 0 || count < expected) {
        return false;
    }
    struct command there = oracle_command(oracle, index);
    return there.value == command.value && there.size == command.size;
}

static bool becomes_agreed(struct cluster *c, uint64_t index,
                           struct command command, int expected)
{
    sim_ns end = sim_now() + agree_window;
    while (sim_now() < end) {
        if (is_agreed(c->lab->oracle, index, command, expected)) {
            return true;
        }
        sleep_ns(agree_poll);
    }
    return false;
}

/* index: the last index that a leader gave to the command; 0: no server took
 * it. */
_Noreturn static void fail_agreement(struct cluster *c, uint64_t value,
                                     uint64_t index, int expected, sim_ns limit)
{
    const struct oracle *oracle = c->lab->oracle;
    unsigned seconds = (unsigned)(limit / SIM_SECOND);
    struct command_name name = oracle_name(oracle, value);
    if (index == 0) {
        cluster_fail(c, "agreement",
                     "no connected server accepted a command as leader within "
                     "%u s",
                     seconds);
    }
    int count = oracle_committed(oracle, index);
    uint64_t there = count > 0 ? oracle_command(oracle, index).value : value;
    if (there != value) {
        cluster_fail(c, "agreement",
                     "%s was not applied within %u s\nthe leader had given it "
                     "index %" PRIu64 ", but the servers applied %s there",
                     name.text, seconds, index,
                     oracle_name(oracle, there).text);
    }
    cluster_fail(c, "agreement",
                 "within %u s only %d of the expected %d servers applied %s "
                 "(index %" PRIu64 ")%s",
                 seconds, count, expected, name.text, index, name.origin);
}

sim_ns agree_pause(struct cluster *c)
{
    sim_ns began = sim_now();
    if (c->lab->before_retry) {
        c->lab->before_retry(c);
    }
    return sim_now() - began;
}

uint64_t cluster_agree(struct cluster *c, struct command command, int expected,
                       enum retry retry)
{
    struct bytes packed = command_pack(command);
    sim_ns end = sim_now() + agree_limit;
    uint64_t given = 0;
    int last = 0;
    if (expected == ALL_SERVERS) {
        expected = c->lab->count;
    }
    LAB_ASSERT(expected > 0);
    while (sim_now() < end) {
        uint64_t index;
        if (!offer_around(c, command, packed, &last, &index)) {
            sleep_ns(leader_pause);
            continue;
        }
        given = index;
        if (becomes_agreed(c, index, command, expected)) {
            bytes_free(&packed);
            return index;
        }
        if (retry == NO_RETRY) {
            fail_agreement(c, command.value, index, expected, agree_window);
        }
        end += agree_pause(c);
    }
    fail_agreement(c, command.value, given, expected, agree_limit);
}

/* ---- Indexes ------------------------------------------------------------*/

int cluster_committed(struct cluster *c, uint64_t index)
{
    return oracle_committed(c->lab->oracle, index);
}

uint64_t cluster_committed_value(struct cluster *c, uint64_t index)
{
    return oracle_command(c->lab->oracle, index).value;
}

/* Is a running server in a later term? */
static bool is_beyond(struct cluster *c, uint64_t term)
{
    struct lab *lab = c->lab;
    for (int i = 0; i < lab->count; i++) {
        struct raft_state state;
        if (lab->servers[i].raft &&
            server_get_state(lab, &lab->servers[i], &state) &&
            state.term > term) {
            return true;
        }
    }
    return false;
}

bool cluster_wait_commit(struct cluster *c, uint64_t index, int expected,
                         uint64_t term, uint64_t *value)
{
    const struct oracle *oracle = c->lab->oracle;
    sim_ns pause = wait_first;
    if (expected == ALL_SERVERS) {
        expected = c->lab->count;
    }
    LAB_ASSERT(expected > 0);
    for (int poll = 0; poll < WAIT_POLLS; poll++) {
        if (oracle_committed(oracle, index) >= expected) {
            break;
        }
        sleep_ns(pause);
        pause = pause < wait_most ? 2 * pause : pause;
        if (term != ANY_TERM && is_beyond(c, term)) {
            return false;
        }
    }
    int count = oracle_committed(oracle, index);
    if (count < expected) {
        cluster_fail(c, "agreement",
                     "within 60 s only %d of the expected %d servers applied "
                     "index %" PRIu64,
                     count, expected, index);
    }
    if (value) {
        *value = oracle_command(oracle, index).value;
    }
    return true;
}
