/* mapreduce.h - a coordinator and its workers, and what the tester offers them.
 * README.md has the tasks. Server 0 is the coordinator; all others are workers.
 */
#ifndef LABS_MAPREDUCE_H
#define LABS_MAPREDUCE_H

#include "labapi/protocol.h"

RECORD(nothing, BOOL(unused));

/* ---- You write these -----------------------------------------------------*/

SERVER_KIND(coordinator);
SERVER_KIND(worker);

/* Is the job finished? Must not wait for workers. */
RECORD(job_status, BOOL(done));
SERVER_RPC(coordinator, Done, nothing, job_status);

/* ---- You call these, on config.tester ------------------------------------*/

/* Each may take long, so hold no mutex. You own the reply: FREE() it. In any
 * record that arrives, an empty TEXT is NULL. */

/* The inputs are the files "in-0" to "in-(maps - 1)", and the outputs "out-0"
 * to "out-(reduces - 1)". Both numbers are from 1 to JOB_TASKS_MAX. */
enum { JOB_TASKS_MAX = 16 };
RECORD(job, INT(maps) INT(reduces));
TESTER_RPC(Job, nothing, job);

/* The reduce task of a key: FNV-1a, modulo their number. */
static inline int partition_of(const char *key, int reduces)
{
    uint32_t hash = 2166136261U;
    for (; *key != '\0'; key++) {
        hash = (hash ^ (uint8_t)*key) * 16777619U;
    }
    return (int)(hash % (uint32_t)reduces);
}

/* The application. Map takes the name and data of an input. Reduce takes a key
 * and all of its values, in any order. Both are deterministic. Keys and values
 * consist of 1 to 31 letters, digits and dashes. */
RECORD(file, TEXT(name) BYTES(data));
RECORD(pair, TEXT(key) TEXT(value));
RECORD(pairs, LIST(pair, pairs));
RECORD(word, TEXT(text));
RECORD(key_values, TEXT(key) LIST(word, values));
TESTER_RPC(Map, file, pairs);
TESTER_RPC(Reduce, key_values, word);

/* The file system, which all servers share and which loses nothing.
 * Read    returns what the file holds at that moment.
 * Write   creates or empties the file, and then fills it piece by piece. Others
 *         can see it unfinished, and it stays so if the writer crashes.
 * Rename  atomically gives a file a new name, and replaces any file of that
 *         name. `found` says whether the old name existed. */
RECORD(file_name, TEXT(name));
RECORD(contents, BOOL(found) BYTES(data));
RECORD(renaming, TEXT(from) TEXT(to));
TESTER_RPC(Read, file_name, contents);
TESTER_RPC(Write, file, nothing);
TESTER_RPC(Rename, renaming, contents);

/* End this worker's process, once the job is finished. It does not return. */
TESTER_RPC(Exit, nothing, nothing);

#endif
