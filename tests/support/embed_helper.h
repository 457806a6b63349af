/* embed_helper.h - runs of embed/cluster.h in unit tests.
 * Layer: tests. The program links the reference Raft and service as a user's
 * own code. Each test has a process of its own, and so its own first run. */
#ifndef TESTS_SUPPORT_EMBED_HELPER_H
#define TESTS_SUPPORT_EMBED_HELPER_H

#include <check.h>
#include <string.h>

#include "embed/cluster.h"

enum { PEERS = 3 };

#define PATIENCE (20 * SIM_SECOND)

/* Three peers. The environment cannot ask for a tape. */
static inline struct raftlab_options usual_options(void)
{
    return (struct raftlab_options){.seed = 7, .peers = PEERS, .tape = ""};
}

static inline void do_nothing(struct raftlab_cluster *, void *)
{
}

static inline void give_up(struct raftlab_cluster *cluster, void *)
{
    raftlab_sleep(cluster, 250 * SIM_MS);
    raftlab_fail("that is %s", "enough");
}

static inline void commit_once(struct raftlab_cluster *cluster, void *)
{
    RAFTLAB_REQUIRE(raftlab_commit(cluster, bytes_of_text("a"), PATIENCE) == 1);
}

static inline bool mentions(struct raftlab_result result, const char *words)
{
    return strstr(result.text, words) != NULL;
}

/* The run has this outcome, and these words in its text. */
static inline void expect(struct raftlab_result result,
                          enum raftlab_outcome outcome, const char *words)
{
    ck_assert_msg(result.outcome == outcome && mentions(result, words),
                  "expected outcome %d with \"%s\", but got %d: %s", outcome,
                  words, result.outcome, result.text);
}

#endif
