/* tr_simulation.h - random clusters of traft nodes, decided by a seed.
 * Layer: tests.
 *
 * Messages are lost, repeated, late by up to seconds, and overtake each other;
 * links are cut, both ways or one; nodes crash between any two of their duties
 * and start again from what they had saved; clocks differ in time and speed;
 * logs are compacted; the configuration walks through random quorum sets. After
 * each event these facts are checked, of the node that it happened to:
 *
 *   promises         voted_for and committer never fall, not even in a crash
 *   one leader       each ballot is led by one node, and once
 *   one log          under one ballot a slot has one record
 *   taking over      who holds a log under a ballot covers what its leader
 *                    found when elected
 *   completeness     a leader covers what was committed under smaller ballots
 *   agreement        two final records of a slot are equal
 *   final            a committed slot is in a final record, or in the snapshot
 *   quorums          those that commit meet those of the last committed
 *                    configuration
 *   order            whoever executes a record sees the same state after it
 *   sets             applied, within committed, within accepted; none shrinks
 *   answers          an answered command is applied; a read sees all that was
 *                    answered before it was asked
 *   bytes            what a node saves or sends is within its limits, and can
 *                    be read
 *
 * Three clusters in four draw all options anew at each start of a node. The
 * others keep usual ones, under which more is committed.
 *
 * At the end faults stop. Then a leader must come, execute a command, and all
 * members must reach its state. If the configuration stays, a bare quorum must
 * elect one first. */
#ifndef TESTS_SUPPORT_TR_SIMULATION_H
#define TESTS_SUPPORT_TR_SIMULATION_H

#include <stdint.h>

#include "traft/traft.h"

struct simulation_result {
    const char *broken; /* NULL: all facts held */
    uint64_t event;     /* after which one did not */
    uint64_t committed; /* slots */
    uint64_t leaders, changes, restored, reads, answers;
    uint64_t hash;           /* of all that happened */
    uint64_t parts;          /* of snapshots, other than their last */
    struct tr_config config; /* of one node; do not follow its pointers */
    size_t quorums;          /* of config.cluster */
};

/* After some seconds of cut links and lost messages, but no crash, the network
 * heals: return the time until a leader is established, in nanoseconds; -1: it
 * takes more than a minute. lease and round_trip: of this cluster. */
int64_t simulate_heal(uint64_t seed, int64_t *lease, int64_t *round_trip);

struct simulation_result simulate(uint64_t seed, uint64_t events);

/* With the usual options only, as in simulate_heal(). No such run takes long.
 */
struct simulation_result simulate_usual(uint64_t seed, uint64_t events);

#endif
