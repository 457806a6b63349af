/* tr_script.h - nodes of traft whose messages a test delivers one by one.
 * Layer: tests.
 *
 *     struct script *s = script_new(3, _i);
 *     script_elect(s, 1, "123");           1 leads, all hear it
 *     script_propose(s, 1, "x=1");
 *     script_pass(s, 1, 2);                only what 1 has sent to 2
 *     script_lose(s, 1, 3);
 *     script_expect_log(s, 2, "x=1");
 *     script_free(s);
 *
 * Nodes are 1 to count. What a node is to do is done at once after each event.
 * A command is "x=1" (set), "x?" (get) or "x+1" (add). A log is written slot by
 * slot: a command, "noop", "config", or "-" for a slot without a record. */
#ifndef TESTS_SUPPORT_TR_SCRIPT_H
#define TESTS_SUPPORT_TR_SCRIPT_H

#include <check.h>

#include "traft/traft.h"

enum { SCRIPT_NODES = 7, SCRIPT_SEEDS = 20 };

/* Add a test that runs with each of so many seeds, which it finds in _i. With
 * TR_SCRIPT=NAME in the environment only the test of that name is added. */
void script_add(TCase *tcase, const TTest *test);

struct script_node {
    struct tr_config config;
    struct tr_node *node; /* NULL: crashed */
    struct tr_saved saved;
    struct tr_records applied; /* since its last start */
    struct tr_answers answers; /* all of them */
    enum tr_error refused;     /* what the last message to it came to */
};

struct script {
    int count;
    int64_t now;
    bool checks_sizes; /* of delivered messages, against TR_WIRE_MAX */
    struct tr_cluster cluster;
    struct script_node at[SCRIPT_NODES + 1]; /* from 1 */
    struct tr_messages sent;                 /* and not delivered */
};

/* The seed decides how long nodes wait before they campaign. */
struct script *script_new(int count, int seed);
void script_free(struct script *s);

/* Crash a node, if it runs, and start it from what it has saved. */
void script_restart(struct script *s, int node);
void script_crash(struct script *s, int node);

/* Start a node from what it has saved and this change. */
void script_save(struct script *s, int node, const struct tr_change *change);

/* Carry out what a node is to do. Events of a script do it by themselves. */
void script_take(struct script *s, int node);

/* Deliver what one has sent to another so far; or forget it. */
void script_pass(struct script *s, int from, int to);
void script_lose(struct script *s, int from, int to);

/* Deliver messages among these nodes ("13") until there are none; lose the
 * others. */
void script_settle(struct script *s, const char *nodes);

/* Let time pass, with the heartbeats that it brings among these nodes. */
void script_wait(struct script *s, int64_t ms, const char *nodes);

/* Let all leases end, then let a node ask for votes. */
void script_campaign(struct script *s, int node);

/* The same, and deliver all that follows from it among these nodes. */
void script_elect(struct script *s, int node, const char *among);

enum tr_error script_propose(struct script *s, int node, const char *command);

/* Return a command, or a record that covers only its own slot. The caller
 * releases them. */
struct tr_command script_command(const char *text);
struct tr_record *script_record(int64_t term, int64_t id, int64_t slot,
                                const char *command);

void script_expect_log(const struct script *s, int node, const char *log);
void script_expect_role(const struct script *s, int node, enum tr_role role,
                        int64_t term, int64_t id);

/* As tb_text() writes it. */
void script_expect_set(const struct tail_bitmap *set, const char *text);

#endif
