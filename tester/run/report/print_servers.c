/* print_servers.c - the table of servers in a failure, shortened.
 * Layer: tester/run/report. See print_servers.h. */
#include "tester/run/report/print_servers.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tester/run/process/server_text.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/server_names.h"
#include "tester/util/text.h"

/* Servers in one state. */
struct group {
    char state[256];
    int rank; /* the lowest are shown first */
    size_t count;
    uint64_t members; /* a bit for each server */
    bool shown;
};

static void print_omitted(size_t servers)
{
    printf("    %s shows %zu more servers\n", verbose_option(), servers);
}

/* Leaders say most about their Raft groups, followed by crashed servers. */
static int rank_of(const struct server_state *state)
{
    return state->known >= KNOWN_ASKED && state->leads ? 0
           : state->life == SERVER_CRASHED             ? 1
                                                       : 2;
}

static void add_server(struct group *groups, size_t *count,
                       const struct server_state *state)
{
    struct group *group = groups, *last = &groups[*count];
    *last = (struct group){.rank = rank_of(state)};
    put_server_state(&TEXT_IN(last->state), state);
    while (strcmp(group->state, last->state) != 0) {
        group++;
    }
    *count += group == last;
    group->count++;
    group->members |= UINT64_C(1) << state->index;
}

/* ---- With shards: one line for each group --------------------------------*/

static void print_absent(const struct server_state *first, size_t count,
                         bool runs)
{
    const char *before = runs ? "; disconnected: server " : "; down: server ";
    for (const struct server_state *at = first; at < first + count; at++) {
        if (runs ? at->life == SERVER_DISCONNECTED
                 : at->life < SERVER_DISCONNECTED) {
            printf("%s%d", before, at->index);
            before = ", ";
        }
    }
}

static void print_group(const struct server_state *first, size_t count)
{
    const struct server_state *leader = NULL;
    for (const struct server_state *at = first; at < first + count; at++) {
        if (rank_of(at) == 0 && (!leader || at->term > leader->term)) {
            leader = at;
        }
    }
    if (first->gid > 0) {
        printf("    group %d: ", first->gid);
    } else {
        printf("    configurations: ");
    }
    if (leader) {
        printf("server %d led in term %" PRIu64 " and has applied %" PRIu64,
               leader->index, leader->term, leader->applied);
    } else {
        printf(first->known == KNOWN_NO_RAFT ? "no Raft" : "no known leader");
    }
    print_absent(first, count, false);
    print_absent(first, count, true);
    putchar('\n');
}

/* Those that keep the configurations matter only if one of them is absent. */
static size_t print_groups(const struct server_state *states, size_t servers,
                           size_t most)
{
    size_t lines = 0;
    for (size_t first = 0, end; first < servers && lines < most; first = end) {
        bool matters = states[first].gid > 0;
        for (end = first; end < servers && states[end].gid == states[first].gid;
             end++) {
            matters |= states[end].life != SERVER_CONNECTED;
        }
        if (matters && ++lines == most && end < servers) {
            print_omitted(servers - first);
        } else if (matters) {
            print_group(&states[first], end - first);
        }
    }
    return lines;
}

/* ---- All servers ---------------------------------------------------------*/

size_t print_servers(const struct server_state *states, size_t servers,
                     size_t most)
{
    struct group groups[VERDICT_SERVERS];
    size_t count = 0, omitted = 0;
    if (servers > 0 && states[servers - 1].gid > 0) {
        return print_groups(states, servers, most);
    }
    for (size_t i = 0; i < servers && most > 0; i++) {
        add_server(groups, &count, &states[i]);
    }
    size_t room = count <= most ? count : most - 1;
    for (int rank = 0; rank <= 2; rank++) {
        for (size_t i = 0; i < count && room > 0; i++) {
            groups[i].shown |= groups[i].rank == rank;
            room -= groups[i].rank == rank;
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (groups[i].shown) {
            char list[sizeof(struct server_names)];
            put_servers(&TEXT_IN(list), groups[i].members, 3, ", ");
            printf("    server%s %s: %s\n", groups[i].count > 1 ? "s" : "",
                   list, groups[i].state);
        } else {
            omitted += groups[i].count;
        }
    }
    if (omitted > 0) {
        print_omitted(omitted);
    }
    return count <= most ? count : most;
}
