/* puppet.h - does for a server or a clerk what a transcript says it did.
 * Layer: tester/run/judge, internal. */
#ifndef TESTER_RUN_JUDGE_PUPPET_H
#define TESTER_RUN_JUDGE_PUPPET_H

#include "sim/door.h"

/* The door_player of the lab tests. */
void puppet_play(enum door_act act);

#endif
