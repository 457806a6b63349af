/* inquiry.h - what an explanation is about.
 * Layer: tester/debug/follow. */
#ifndef TESTER_DEBUG_FOLLOW_INQUIRY_H
#define TESTER_DEBUG_FOLLOW_INQUIRY_H

#include "sim/heap/fence.h"
#include "tester/cluster/harness/verdict.h"

enum inquiry_kind {
    INTO_SERVICE,  /* the failure of a service or of a course's protocol */
    INTO_MISTAKE,  /* a Raft's forbidden step, at the moment */
    INTO_STALL,    /* a Raft's lack of progress; the moment may be none */
    INTO_ELECTION, /* the leader `server`, until the moment of an election */
    INTO_REFUSAL,  /* a leader's raft_start(), at the moment */
    INTO_TRAFFIC,  /* a Raft sends too much */
    INTO_CRASH,    /* also a deadlock or a bad access, at the verdict's sites */
    INTO_PASS,     /* only whether the run reads uninitialized memory */
    INTO_SERVER,   /* what a server did last */
};

/* What the runs with guard pages have found, as in diagnose/bad_memory.h. */
struct fenced_finding {
    bool has_access, is_erratic;
    enum sim_fence side;
    uint8_t fill;
    uint64_t hash, steps;
};

/* Its pointers are borrowed. */
struct inquiry {
    enum inquiry_kind kind;
    const struct verdict *verdict;
    int server;       /* that the failure or the user names; -1: none */
    bool is_of_user;  /* the user asks about that server */
    bool is_refusing; /* that server keeps refusing a Raft's requests */
    bool is_of_size;  /* a service has saved too much */
    struct moment moment;
    sim_ns stuck_since;            /* 0: the run is not known to be stuck */
    struct early_commit commit;    /* that is the mistake; index 0: none is */
    const struct code_site *place; /* of the mistake or of the bad access */
    struct fenced_finding fenced;
    bool is_assumed; /* the mistake rests on guessed names, so it is no proof */
};

#endif
