/* durable.c - what was applied stays saved on a majority of the servers.
 * Layer: tester/cluster/harness. See durable.h. A log loses entries at its end,
 * so it is enough to follow the last command that was applied. */
#include "tester/cluster/harness/durable.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/oracle.h"

void watch_saves(struct cluster *c)
{
    tell_step("watch_saves", -1, NO_ARGS);
    c->lab->durable.watched |= !c->lab->test->service &&
                               lab_test_saving(c->lab->test) != SAVING_OPTIONAL;
}

void watch_all_saves(struct cluster *c)
{
    struct lab *lab = c->lab;
    tell_step("watch_all_saves", -1, NO_ARGS);

    lab->durable.watched = lab_test_saving(lab->test) != SAVING_OPTIONAL;
    if (!lab->durable.watched) {
        gaps_add_unchecked(&lab->verdict->gaps, UNCHECKED_SAVING_OPTIONAL);
    }
}

/* A service's commands have no names. */
static struct command_name last_name(const struct lab *lab)
{
    uint64_t value = oracle_command(lab->oracle, lab->durable.index).value;
    return lab->test->service ? (struct command_name){.text = "a command"}
                              : oracle_name(lab->oracle, value);
}

/* A program's snapshots need not contain its commands. */
static void look_at(struct lab *lab, int server)
{
    const struct persister *persister = lab->servers[server].wired.persister;
    lab->durable.holders &= ~(1U << server);
    if (persister_contains(persister, lab->durable.command) ||
        oracle_may_cover(lab->oracle, persister_borrow_snapshot(persister),
                         lab->durable.index)) {
        lab->durable.holders |= 1U << server;
    }
}

/* A program's command may be as plain as "1", which the state of a Raft that
 * encodes its commands would contain by chance. Its log may also be too long
 * to be read at each save. */
static bool can_follow(const struct lab *lab, int server, struct bytes command)
{
    enum { VALUES_LEAST = 6, STATE_BYTES_MOST = 64 << 10 };
    size_t values = 0;
    for (size_t i = 0; i < command.size; i++) {
        values += !memchr(command.data, command.data[i], i);
    }

    const struct persister *persister = lab->servers[server].wired.persister;
    return values >= VALUES_LEAST &&
           persister_borrow_state(persister).size +
                   persister_borrow_snapshot(persister).size <=
               STATE_BYTES_MOST;
}

void durable_applied(struct lab *lab, int server, struct bytes command)
{
    struct durable *durable = &lab->durable;
    char text[256];
    if (!durable->watched || oracle_highest(lab->oracle) == durable->index) {
        return;
    }

    /* The commands of a service tend to begin alike. */
    bool is_of_service = lab->test->service != 0;
    if (!is_of_service && command.size > COMMAND_BYTES) {
        command.size = COMMAND_BYTES;
    }
    durable->index = oracle_highest(lab->oracle);
    durable->holders = 0;
    if (command.size == 0) {
        return; /* a service's no-op */
    }
    if (lab->test->driven && !can_follow(lab, server, command)) {
        gaps_add_unchecked(&lab->verdict->gaps, UNCHECKED_UNSEARCHABLE);
        return;
    }

    bytes_free(&durable->command);
    durable->command = bytes_copy(command);
    for (int i = 0; i < lab->count; i++) {
        look_at(lab, i);
    }
    int count = __builtin_popcount(durable->holders);
    if (count == 0) {
        gaps_add_unchecked(&lab->verdict->gaps, UNCHECKED_NOT_SAVED);
    } else if (!oracle_is_quorum(lab->oracle, durable->holders,
                                 durable->index)) {
        snprintf(text, sizeof(text),
                 "server %d applied %s at index %" PRIu64
                 ", but it is in the saved state of only %d of %d servers",
                 server, last_name(lab).text, durable->index, count,
                 lab->count);
        lab_fail(lab, "no commit without a majority", text);
    }
}

void durable_saved(struct lab *lab, int server)
{
    struct durable *durable = &lab->durable;
    char text[256];
    if (durable->holders == 0 || server < 0 || lab->body_done) {
        return;
    }

    /* A service's snapshot may now hold the command, and cannot be read. */
    if (lab->groups[0].snapshot_most >= durable->index) {
        durable->holders = 0;
        return;
    }

    look_at(lab, server);
    int count = __builtin_popcount(durable->holders);
    if (!oracle_is_quorum(lab->oracle, durable->holders, durable->index)) {
        snprintf(text, sizeof(text),
                 "%s was applied at index %" PRIu64
                 ", but server %d has now removed it from its saved state, "
                 "which leaves it on %d of %d servers",
                 last_name(lab).text, durable->index, server, count,
                 lab->count);
        lab_fail(lab, "no committed command is lost", text);
    }
}
