/* service.h - the tester's side of raftapi.h: channels, logs, reports.
 * Layer: raftapi; includes base and sim. For harnesses and services.
 *
 * It declares what apply.c, log.c, state.c and watched.c define: their other
 * half is in raftapi.h and log.h, which a student reads, and in channel.h. */
#ifndef RAFTAPI_SERVICE_H
#define RAFTAPI_SERVICE_H

#include "raftapi/channel.h"

/* ---- apply.c: apply channels ---------------------------------------------*/

/* What happens to a message. */
enum apply_what {
    APPLY_PUT,             /* a server offers it */
    APPLY_TAKEN,           /* the server's own service has taken it */
    APPLY_TAKEN_BY_TESTER, /* the tester has */
};

/* Call observer with each event of every channel, and the index of its server;
 * NULL: stop. The message is borrowed. Runs between sim_enter() and
 * sim_leave(), on the thread that puts or takes. */
void apply_observe(void (*observer)(enum apply_what what, int server,
                                    const struct apply_msg *msg));

/* ---- log.c: debug output -------------------------------------------------*/

/* Select the topics that lab_log() prints: a comma-separated list, "all", or
 * NULL for none; and where they go. write is called once per line, with the
 * virtual time, the server (-1: the tester), the topic and the text. Call it
 * before threads exist. */
void lab_log_select(const char *topics,
                    void (*write)(sim_ns now, int server, const char *topic,
                                  const char *text));

/* Is the topic in such a list? */
bool lab_log_lists(const char *topics, const char *topic);

/* Would lab_log() write a line of this topic? */
bool lab_log_shows(const char *topic);

/* ---- state.c: reports of state -------------------------------------------*/

struct lab_state_report {
    int server;
    uint64_t term;
    enum lab_role role;
    uint64_t commit_index, last_index;
};

/* Call observer with each lab_state(); NULL: stop. Runs on the server's fiber,
 * between sim_enter() and sim_leave(). Call it before threads exist. */
void lab_state_observe(void (*observer)(const struct lab_state_report *));

/* For race_watch_api(): the function that an instrumented plug-in calls in
 * place of this one; 0: it calls the same. Any thread; never waits. */
uintptr_t watched_api_function(const char *name);

#endif
