/* saved_log.h - the log as a persister keeps it: encoded, so that a save costs
 * what is new.
 * Layer: hosts. One thread at a time.
 *
 * Entries have core indexes. Some are commands of the lab, which counts only
 * these: the lab index of an entry is the number of commands up to it. */
#ifndef HOSTS_SAVED_LOG_H
#define HOSTS_SAVED_LOG_H

#include "base/record.h"
#include "persister/persister.h"
#include "raftapi/index_map.h"

/* An entry; a command may be empty. */
RECORD(saved_entry, U64(term) BOOL(is_command) BYTES(command) BOOL(is_change));

/* The log is the first field: the persister can keep its saved bytes. The last
 * four are the members at the base, as sets; all 0: the first voters. */
RECORD(saved_state,
       LIST(saved_entry, log) U64(term) U64(vote) U64(commit) U64(base_index)
           U64(base_term) U64(base_lab_index) U64(voters) U64(learners)
               U64(voters_outgoing) U64(learners_next));

/* All zero: empty. */
struct saved_log {
    struct index_map map; /* from core indexes to lab indexes */
    uint64_t base_term;   /* of the last entry that a snapshot has replaced */
    size_t *ends;         /* of the bytes of each entry of the map */
    size_t room;
    struct bytes bytes; /* framed as in a saved_state */
    size_t bytes_room;
    size_t saved; /* the persister has this many of the bytes */
};
void saved_log_release(struct saved_log *log);

/* Put an entry behind index before_index, and remove all behind it. */
void saved_log_put(struct saved_log *log, uint64_t before_index,
                   const struct saved_entry *entry);

/* An own snapshot replaces the entries up to index. */
void saved_log_compact(struct saved_log *log, uint64_t index, uint64_t term);

/* A snapshot from the disk or from the leader replaces all entries. */
void saved_log_reset(struct saved_log *log, uint64_t index, uint64_t term,
                     uint64_t lab_index);

/* Save the log with the other fields of state (its log and base are ignored),
 * and with a snapshot; NULL: the saved snapshot stays. */
void saved_log_save(struct saved_log *log, struct persister *persister,
                    struct saved_state state, const struct bytes *snapshot);

/* What saved_log_save() would write at *offset, which is 0 if `whole`. It then
 * counts as saved. The caller frees the result. */
struct bytes saved_log_take_end(struct saved_log *log, struct saved_state state,
                                bool whole, size_t *offset);

#endif
