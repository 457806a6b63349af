/* beliefs.c - quotes a server's own variables beside what was seen.
 * Layer: tester/debug/diagnose. See witness.h. A Raft may use these names in
 * its own way, so a value never makes a lapse: it only adds to one, or to a
 * stall. */
#include <string.h>

#include "sim/site.h"
#include "tester/debug/diagnose/witness.h"

/* Read the value for one of `peers` servers. False: there is no such variable,
 * or its server's heap does not have a value for each of them. */
static bool variable_read(const struct path *path, const void *raft, int peer,
                          int peers, int64_t *value)
{
    const char *at = raft;
    if (path->name[0] == '\0' || path->hop_count > HOPS_MAX ||
        path->size == 0 || path->size > sizeof(*value)) {
        return false;
    }
    for (int i = 0; i < path->hop_count; i++) {
        const struct hop *hop = &path->hops[i];
        bool is_last = i + 1 == path->hop_count;
        size_t end = hop->offset + (size_t)(peers - 1) * hop->stride +
                     (is_last ? path->size : sizeof(at));
        if (!sim_heap_holds(at, end)) {
            return false;
        }
        at += hop->offset + (size_t)peer * hop->stride;
        if (!is_last) {
            const char *target;
            memcpy((void *)&target, at, sizeof(void *));
            at = target;
        }
    }
    uint64_t bits = 0; /* all supported processors are little-endian */
    uint64_t sign = path->is_signed ? UINT64_C(1) << (8 * path->size - 1) : 0;
    memcpy(&bits, at, path->size);
    *value = (int64_t)((bits ^ sign) - sign);
    return true;
}

/* The peer does not matter for a variable that has only one value. */
static bool read_of(const struct witness *w, int server, enum variable variable,
                    int peer, int64_t *value)
{
    const struct group *group = group_of(w, server);
    const void *raft = w->lab->servers[server].raft;
    return raft && w->lab->test->voters == 0 && w->indexes != DIFFERS &&
           variable_read(&w->variables.of[variable], raft, peer - group->first,
                         group->count, value);
}

static void put_value(const struct witness *w, struct text *text,
                      enum variable variable, int peer, const char *verb,
                      int64_t value)
{
    const struct path *path = &w->variables.of[variable];
    text_put(text, "its %s", path->name);
    if (variable <= MATCH_INDEX) {
        text_put(text, " for server %d", peer);
    }
    text_put(text, " %s %" PRId64 "%s", verb, value,
             value < 0 && !path->is_signed ? ", wrapped around" : "");
}

void put_progress(const struct witness *w, struct text *text, int leader,
                  int to)
{
    int64_t next, match;
    if (!read_of(w, leader, NEXT_INDEX, to, &next)) {
        return;
    }
    text_put(text, "; the leader's %s for server %d is %" PRId64,
             w->variables.of[NEXT_INDEX].name, to, next);
    if (read_of(w, leader, MATCH_INDEX, to, &match)) {
        uint64_t accepted = link_of(w, leader, to)->accepted;
        text_put(text, " and its %s %" PRId64,
                 w->variables.of[MATCH_INDEX].name, match);
        if (match > (int64_t)accepted) {
            text_put(text,
                     ", although that server has acknowledged only index "
                     "%" PRIu64 " in this term",
                     accepted);
        }
    }
}

void put_overcount(const struct witness *w, struct text *text, int leader,
                   uint64_t index, uint64_t holders)
{
    const struct group *group = group_of(w, leader);
    int64_t match;
    for (int i = group->first; i < group_end(group); i++) {
        if (!read_of(w, leader, MATCH_INDEX, i, &match)) {
            return;
        }
        if (i != leader && !(holders >> i & 1) && (uint64_t)match >= index) {
            text_put(text, "; ");
            put_value(w, text, MATCH_INDEX, i, "had risen to", match);
            return;
        }
    }
    text_put(text, "; its %s showed no majority either, so it miscounted",
             w->variables.of[MATCH_INDEX].name);
}

void put_undercount(const struct witness *w, struct text *text, int leader,
                    uint64_t index)
{
    const struct group *group = group_of(w, leader);
    int counted = 1, missed = -1;
    int64_t match, missed_match = 0;
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(w, leader, i);
        if (!read_of(w, leader, MATCH_INDEX, i, &match)) {
            return;
        }
        if (i != leader && match >= (int64_t)index) {
            counted++;
        } else if (i != leader && link->term == w->servers[leader].led &&
                   link->confirmed >= index) {
            missed = i;
            missed_match = match;
        }
    }
    if (2 * counted > group->count) {
        text_put(text,
                 "; its %s shows that majority, so the rule that advances the "
                 "commit index fails or does not run",
                 w->variables.of[MATCH_INDEX].name);
    } else if (missed >= 0) {
        text_put(text, "; it has not recorded the acknowledgement: ");
        put_value(w, text, MATCH_INDEX, missed, "is still", missed_match);
        size_t size = w->variables.of[MATCH_INDEX].size;
        if (size < sizeof(index) && index >> 8 * size != 0) {
            text_put(text, ", and has only %zu bits", 8 * size);
        }
    }
}

void put_last_applied(const struct witness *w, struct text *text, int server)
{
    int64_t applied;
    if (read_of(w, server, LAST_APPLIED, server, &applied) &&
        applied != (int64_t)w->servers[server].delivered) {
        text_put(text, "; yet ");
        put_value(w, text, LAST_APPLIED, server, "is", applied);
    }
}

/* Where a value lies, if not at an entry of the log or just after it. */
static const char *outside(const struct disk *log, uint64_t last, int64_t value)
{
    return value <= 0                     ? "before the first index"
           : (uint64_t)value > last + 1   ? "beyond the end of its log"
           : (uint64_t)value <= log->base ? "within its snapshot"
                                          : NULL;
}

void put_stray_index(const struct witness *w, struct text *text, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct group *group = group_of(w, server);
    const struct disk *log = log_of(w, server);
    uint64_t last = disk_last(&seen->disk);
    int64_t value;
    if (seen->reported && (!log || seen->report.last_index > last)) {
        last = seen->report.last_index;
    } else if (!log) {
        return;
    }
    for (int variable = COMMIT_INDEX; variable <= LAST_APPLIED; variable++) {
        if (read_of(w, server, (enum variable)variable, server, &value) &&
            value > (int64_t)last) {
            text_put(text, "; ");
            put_value(w, text, (enum variable)variable, server, "was", value);
            text_put(text, ", beyond the end of its log");
            return;
        }
    }
    for (int i = group->first; leads(seen) && i < group_end(group); i++) {
        if (i != server && read_of(w, server, NEXT_INDEX, i, &value) &&
            outside(&seen->disk, last, value)) {
            text_put(text, "; ");
            put_value(w, text, NEXT_INDEX, i, "was", value);
            text_put(text, ", %s", outside(&seen->disk, last, value));
            return;
        }
    }
}
