/* traveller.h - a shard that goes from one group to another and back, and the
 * clerks that use it meanwhile.
 * Layer: tester/labs. For the tests of part "phases", in both sharded labs.
 * Pass HERE(c) to each function. */
#ifndef TESTER_LABS_TRAVELLER_H
#define TESTER_LABS_TRAVELLER_H

#include "tester/labs/background.h"
#include "tester/labs/boundary.h"
#include "tester/labs/shard_roles.h"

enum { GROUPS = 2 /* numbered from 1 */ };

/* For the shard's way there and back. The protocol decides how many such rounds
 * a test has, so each gets the usual limit of a whole test. */
enum { ROUND_LIMIT_S = 300 };

struct traveller {
    char keys[3][KEY_BYTES]; /* of the shard */
    char fixed[GROUPS + 1]
              [KEY_BYTES]; /* by group: of a shard that stays there */
    char *mark;            /* a value that nobody reads until the end */
    bool mark_seen;        /* in a snapshot */
    struct client *writer;
    struct background near, far; /* far is cut off while the shard is away */
};

/* The shard is that of `key`, and owners[] gives each shard's group, which is
 * HOME for this one. Each group must own another. */
void traveller_begin(struct cluster *c, struct traveller *t, const char *key,
                     const int *owners);

/* The mark must have survived. Frees the clerks. */
void traveller_end(struct cluster *c, struct traveller *t);

/* Restart both groups from their snapshots. */
void restart_groups(struct cluster *c);

/* While the move is stopped, two clerks that know the shard at HOME try to
 * write. Their calls may wait; the far one is then cut off. */
void start_clerks(struct cluster *c, struct traveller *t);

/* The shard has arrived. One clerk writes, old requests arrive again, and so
 * does what the first `released` boundaries hold. The near clerk, which still
 * knows the former owner unless it has been refused, then reads. */
void use_shard(struct cluster *c, struct traveller *t, struct boundary *all,
               int count, int released);

/* The shard has returned: the far clerk's call must return too. */
void recall_clerk(struct cluster *c, struct traveller *t);

/* Within 10 s, no snapshot of this group may contain the mark any more. */
void check_gone(struct cluster *c, struct traveller *t, int group);

/* Warn that the test could not arrange or observe something. */
void note_untested(struct cluster *c, const char *what);

/* A value that is compressed or encoded cannot be found. Say so if check_gone()
 * has never found the mark, not even at the shard's owner. */
void note_unseen_mark(struct cluster *c, const struct traveller *t);

#endif
