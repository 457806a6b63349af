/* log.c - the log, and saving it.
 * Layer: fullraft. Paper: §5.3, §7. */
#include <string.h>

#include "course/labs/fullraft/solution/fullraft.h"

uint64_t last_index(const struct raft *rf)
{
    return rf->saved.base_index + rf->saved.log_count - 1;
}

const struct entry *entry_at(const struct raft *rf, uint64_t index)
{
    LAB_ASSERT(index >= rf->saved.base_index && index <= last_index(rf));
    return &rf->saved.log[index - rf->saved.base_index];
}

/* A configuration takes effect as soon as it is in the log (thesis §4.1). */
void log_append(struct raft *rf, const struct entry *entry)
{
    struct saved *s = &rf->saved;
    s->log = lab_xrealloc(s->log, (s->log_count + 1) * sizeof(*s->log));
    s->log[s->log_count] = *entry;
    s->log[s->log_count++].command = bytes_copy(entry->command);
    if (entry->voters != 0) {
        rf->members_index = last_index(rf);
    }
}

/* So one that is removed from the log must lose its effect again. */
void log_cut_after(struct raft *rf, uint64_t index)
{
    while (last_index(rf) > index) {
        bytes_free(&rf->saved.log[--rf->saved.log_count].command);
    }
    rf->members_index = members_index_at(rf, index);
}

void log_rebase(struct raft *rf, uint64_t index, struct entry base)
{
    struct saved *s = &rf->saved;
    bool contained =
        index <= last_index(rf) && entry_at(rf, index)->term == base.term;
    size_t kept = contained ? last_index(rf) - index : 0;
    for (size_t i = 0; i < s->log_count - kept; i++) {
        bytes_free(&s->log[i].command);
    }
    memmove(s->log + 1, s->log + s->log_count - kept, kept * sizeof(*s->log));
    base.command = (struct bytes){NULL, 0};
    s->log[0] = base;
    s->log_count = 1 + kept;
    s->base_index = index;
    rf->members_index = members_index_at(rf, last_index(rf));
}

void report(struct raft *rf)
{
    lab_state(rf, rf->saved.current_term, rf->role,
              entry_at(rf, rf->commit_index)->number,
              entry_at(rf, last_index(rf))->number);
}

void save(struct raft *rf, const struct bytes *snapshot)
{
    struct bytes state = PACK(saved, &rf->saved);
    if (snapshot) {
        persister_save(rf->config.persister, state, *snapshot);
    } else {
        persister_save_state(rf->config.persister, state);
    }
    bytes_free(&state);
    report(rf);
}

void restore(struct raft *rf)
{
    struct bytes state = persister_state(rf->config.persister);
    if (state.size == 0) {
        rf->saved.voted_for = NOBODY;
        log_append(rf, &(struct entry){.voters = lab_first_voters()});
    } else {
        enum lab_err error = UNPACK(saved, state, &rf->saved);
        LAB_ASSERT(error == LAB_OK);
    }
    bytes_free(&state);
    rf->members_index = members_index_at(rf, last_index(rf));
    rf->commit_index = rf->last_applied = rf->saved.base_index;
}
