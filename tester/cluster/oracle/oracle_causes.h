/* oracle_causes.h - rules about what a server can know when it acts.
 * Layer: tester/cluster/oracle; includes labrpc. Part of oracle.h.
 *
 * A server knows what has happened on it, in all of its lives, and what the
 * senders of the messages that it got knew when they sent them. A Raft may
 * commit a command only when it knows that a majority has saved it, and lead
 * only when it knows that a majority has saved its vote. So the oracle follows
 * who can know of which save. tester/cluster/oracle/README.md has the
 * arguments.
 *
 * The rules are silent without oracle_follow_causes(). */
#ifndef TESTER_CLUSTER_ORACLE_ORACLE_CAUSES_H
#define TESTER_CLUSTER_ORACLE_ORACLE_CAUSES_H

#include <stdbool.h>

#include "labrpc/stamp.h"

struct oracle;

/* From now on show the oracle all messages and saves. It watches at most 32
 * servers. */
void oracle_follow_causes(struct oracle *oracle);

/* What happens when a majority has answered, but has not saved. */
enum saving {
    SAVING_IF_ANY,   /* a violation, unless no server has ever saved */
    SAVING_OPTIONAL, /* a warning, with the same exception */
    SAVING_REQUIRED, /* a violation */
};

/* The default is SAVING_IF_ANY. */
void oracle_expect_saving(struct oracle *oracle, enum saving saving);

/* A host sends a message, which carries the stamp; a message with this stamp
 * has reached a host. Hosts from the number of servers on are clerks. */
void oracle_sends(struct oracle *oracle, int host, struct labrpc_stamp *stamp);
void oracle_receives(struct oracle *oracle, int host,
                     const struct labrpc_stamp *stamp);

/* What a server has saved is durable now. */
void oracle_saves(struct oracle *oracle, int server);

/* A server crashes that may have asked for votes before its term was durable.
 * The terms of its later lives then tell nothing of when those were cast. */
void oracle_may_forget_terms(struct oracle *oracle, int server);

/* The commit without a majority that the oracle is complaining of. */
struct oracle_minority {
    int server;
    uint64_t index; /* 0: the complaint is about something else */
    unsigned
        informed; /* the members that it has heard of since the submission */
};
struct oracle_minority oracle_minority(const struct oracle *oracle);

/* ---- For the oracle ------------------------------------------------------*/

struct submission;
struct causes;

/* raft_start() begins on a server with this command. */
void causes_offer(struct oracle *oracle, int server,
                  struct submission *submission);

/* The service of a server takes this command; NULL: nobody has offered it. */
void causes_check_commit(struct oracle *oracle, int server, uint64_t index,
                         const struct submission *submission);

/* A call of raft_get_state() begins; returns its number. It has returned a
 * term. Or lab_state() reports a term for the first time in a life. */
uint32_t causes_ask(struct oracle *oracle, int server);
void causes_answer(struct oracle *oracle, int server, uint32_t number,
                   uint64_t term);
void causes_report(struct oracle *oracle, int server, uint64_t term);

/* A server says that it leads a term, by a report or by a call's result.
 * by_start: only raft_start() says so, which the server may contradict. */
void causes_check_leader(struct oracle *oracle, int server, uint64_t term,
                         bool by_start);

void causes_free(struct causes *causes);

#endif
