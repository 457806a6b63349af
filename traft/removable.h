/* removable.h - rules of the protocol that tests can switch off.
 * Layer: traft; inner.
 *
 * A test that breaks a cluster without a rule shows that the rule is needed,
 * and that the tests would notice. Only the unit tests are built with
 * TRAFT_REMOVABLE; in any other program RULE() is true, and nothing is left of
 * it. */
#ifndef TRAFT_REMOVABLE_H
#define TRAFT_REMOVABLE_H

#include <stdint.h>

#define TR_REMOVABLE_RULES(X)                                                  \
    X(SYNC, "a follower takes over a log only when it has all of it")          \
    X(PROMISE, "a promise does not expire with the lease")                     \
    X(VOTES, "a candidate leads only with the votes of a quorum")              \
    X(ALL_SLOTS, "a voter sends all that the candidate lacks")                 \
    X(FILL, "a new leader puts no-ops into holes")                             \
    X(NEWEST, "a candidate takes records only of the newest ballot")           \
    X(HELD, "a follower learns commits by the records it holds")               \
    X(DEPENDS, "a record waits for those that it depends on")                  \
    X(FULL_DEPENDS, "a record depends on all that it interferes with")         \
    X(STOP, "no record overrides what is before one it cannot override")       \
    X(GHOSTS, "a final record removes others at the slots it overrides")       \
    X(MEET, "quorums of successive configurations meet")                       \
    X(ESTABLISHED, "a leader changes members only once it is established")     \
    X(BARRIER, "no record passes a configuration")                             \
    X(RECOUNT, "votes must be a quorum of the configuration they bring")       \
    X(FORMER, "former members may campaign until a change is committed")       \
    X(LOYAL, "a follower does not vote against a living leader")               \
    X(ABSTAIN, "a node that starts again does not vote for a lease")           \
    X(REMEMBER, "a promise survives a crash")                                  \
    X(PURGED, "who lacks purged slots needs a snapshot first")                 \
    X(GRANTED, "a vote counts when it is granted, not when it was promised")   \
    X(SESSIONS, "a command of a session overrides nothing")                    \
    X(TELL, "a leader tells what is committed")                                \
    X(RESEND, "a record without an answer is sent again")                      \
    X(RENEW, "a leader's lease lasts while a quorum follows")                  \
    X(RETRY, "a candidate that lost tries again")                              \
    X(HIGHEST, "a candidate passes the highest term it has heard of")          \
    X(ALONE, "a candidate counts its own vote before it waits")                \
    X(EMPTY_SLOTS, "a voter tells which slot it has no record for")            \
    X(LATE, "records of purged slots are ignored")                             \
    X(CONFLICT, "another record for a slot is refused")

enum tr_removable {
#define TR_REMOVABLE_ENUM(name, text) TR_RULE_##name,
    TR_REMOVABLE_RULES(TR_REMOVABLE_ENUM)
#undef TR_REMOVABLE_ENUM
        TR_RULE_COUNT
};

/* Bit i: rule i is switched off. Defined in tests/support/tr_removed.c. */
extern uint64_t tr_removed;

#ifdef TRAFT_REMOVABLE
#define RULE(name) ((tr_removed >> TR_RULE_##name & 1) == 0)
#else
#define RULE(name) true
#endif

#endif
