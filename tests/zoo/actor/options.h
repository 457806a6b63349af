/* options.h - the build options of this Raft; ../designs.txt combines them.
 * Each is a choice that docs/raft-contract.md leaves open. */
#ifndef ACTOR_OPTIONS_H
#define ACTOR_OPTIONS_H

/* An answer is a call of its own, and every reply is empty. */
#ifndef ONE_WAY
#define ONE_WAY 0
#endif

/* One method carries every kind of message. */
#ifndef ONE_METHOD
#define ONE_METHOD 0
#endif

/* Methods and fields have other names than in the paper. */
#ifndef OTHER_NAMES
#define OTHER_NAMES 0
#endif

/* Pre-vote (thesis §9.6), and no vote of either kind until a leader has been
 * silent for the shortest election timeout (thesis §4.2.3). */
#ifndef PRE_VOTE
#define PRE_VOTE 0
#endif

/* A leader that no majority answers steps down (thesis §6.2). */
#ifndef CHECK_QUORUM
#define CHECK_QUORUM 0
#endif

/* A new leader appends an entry that the service never sees (R7). */
#ifndef NO_OP
#define NO_OP 0
#endif

/* The most entries in one message; 0 means no limit. */
#ifndef BATCH
#define BATCH 0
#endif

/* How many more batches may follow one that has no answer yet. */
#ifndef AHEAD
#define AHEAD 0
#endif

/* After a refusal the leader sends the follower's whole conflicting term again,
 * even the part of it that both have. */
#ifndef WHOLE_TERMS
#define WHOLE_TERMS 0
#endif

/* A new command waits for the next heartbeat (R8). */
#ifndef LAZY
#define LAZY 0
#endif

/* A message that no handler waits for is noticed only at a tick of this length:
 * every message if they are one-way, and otherwise the answers. */
#ifndef TICK_MS
#define TICK_MS 0
#endif

/* A new leader refuses commands for this long. */
#ifndef WARM_UP_MS
#define WARM_UP_MS 0
#endif

#ifndef HEARTBEAT_MS
#define HEARTBEAT_MS 100
#endif
#ifndef TIMEOUT_MIN_MS
#define TIMEOUT_MIN_MS 400
#endif
#ifndef TIMEOUT_MAX_MS
#define TIMEOUT_MAX_MS 800
#endif

/* The log is a table of chunks instead of a ring. */
#ifndef LOG_CHUNKS
#define LOG_CHUNKS 0
#endif

/* The log's first cell is a dummy that stands for the snapshot. */
#ifndef LOG_DUMMY
#define LOG_DUMMY 0
#endif

/* The server never calls lab_state(). */
#ifndef SILENT
#define SILENT 0
#endif

#endif
