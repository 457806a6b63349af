/* threads.c - a library that has its own threads and blocks in calls, as over
 * connections. It only elects leaders, and checks what host_call() promises.
 * Layer: examples. */
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "hostkit/hostkit.h"

enum { VOTE, BEAT, ANSWER };
enum { TIMEOUT_MS = 150, BEAT_MS = 120, SILENCE_MS = 500 };

struct wire {
    uint64_t term;
    int32_t minus_id; /* signed and narrow */
    bool granted;
};
const struct host_message_type library_messages[] = {
    HOST_MESSAGE(Vote, VOTE, struct wire, term, minus_id),
    HOST_MESSAGE(Beat, BEAT, struct wire, term, minus_id),
    HOST_MESSAGE(Answer, ANSWER, struct wire, term, minus_id, granted),
    HOST_END};

struct call {
    uint64_t peer, began_ms;
    bool ended;
    struct wire answer;
};

static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t ended = PTHREAD_COND_INITIALIZER;
static pthread_t thread;
static uint64_t me, term, vote, due_ms;
static bool leads, stopped;

static void require(bool fact, const char *otherwise)
{
    if (!fact) {
        host_fail(otherwise);
    }
}

static void wait_anew(void)
{
    due_ms = host_now_ms() + SILENCE_MS + (uint64_t)rand() % SILENCE_MS;
}

static void hear_term(uint64_t heard)
{
    if (heard > term) {
        term = heard;
        vote = 0;
        leads = false;
        host_vote(term, vote);
    }
}

static void replied(void *argument, const struct host_message *reply)
{
    struct call *call = argument;
    pthread_mutex_lock(&mu);
    require(!call->ended, "a call ends twice");
    uint64_t took_ms = host_now_ms() - call->began_ms;
    if (reply) {
        host_fields(reply, &call->answer);
        require(call->answer.minus_id == -(int32_t)call->peer,
                "a call gets the answer of another server");
        hear_term(call->answer.term);
    }
    lab_log("call", "%s after %d ms", reply ? "answer" : "no answer",
            (int)took_ms);
    call->ended = true;
    pthread_cond_broadcast(&ended);
    pthread_mutex_unlock(&mu);
}

/* Call all others, wait for each, and say whether a majority agrees. */
static bool ask_all(int type)
{
    struct call calls[HOST_MAX_MEMBERS];
    size_t count = host_saved().snapshot.count, granted = 1;
    struct wire request = {term, -(int32_t)me, false};
    for (size_t i = 0; i < count; i++) {
        calls[i] = (struct call){i + 1, host_now_ms(), .ended = true};
        struct host_message m = {type, i + 1, &request, .count = 0};
        if (m.peer != me) {
            calls[i].ended = !host_call(&m, TIMEOUT_MS, replied, &calls[i]);
        }
    }
    host_flush();
    for (size_t i = 0; i < count; i++) {
        while (!calls[i].ended) {
            pthread_cond_wait(&ended, &mu);
        }
        granted += calls[i].answer.granted;
    }
    return 2 * granted > count && term == request.term;
}

static void *run(void *unused)
{
    pthread_mutex_lock(&mu);
    while (!stopped) {
        if (leads) {
            ask_all(BEAT);
        } else if (host_now_ms() >= due_ms) {
            wait_anew();
            host_vote(++term, vote = me);
            leads = ask_all(VOTE);
        }
        pthread_mutex_unlock(&mu);
        usleep(1000 * (BEAT_MS / 2 + (unsigned)rand() % BEAT_MS));
        pthread_mutex_lock(&mu);
    }
    pthread_mutex_unlock(&mu);
    return unused;
}

void library_new(uint64_t id)
{
    me = id;
    term = host_saved().term;
    vote = host_saved().vote;
    wait_anew();
    require(pthread_create(&thread, NULL, run, NULL) == 0, "no thread");
}

void library_free(void)
{
    pthread_mutex_lock(&mu);
    stopped = true;
    pthread_mutex_unlock(&mu);
    pthread_join(thread, NULL);
}

void library_receive(const struct host_message *m)
{
    struct wire w = {0};
    host_fields(m, &w);
    require(m->type != ANSWER, "a late answer reaches library_receive()");
    require(w.minus_id == -(int32_t)m->peer, "a signed field has changed");
    pthread_mutex_lock(&mu);
    hear_term(w.term);
    w.granted = w.term == term && (m->type == BEAT || !vote || vote == m->peer);
    if (w.granted) {
        wait_anew();
        host_vote(term, vote = m->type == VOTE ? m->peer : vote);
    }
    w = (struct wire){term, -(int32_t)me, w.granted};
    host_send(&(struct host_message){ANSWER, m->peer, &w, .call = m->call});
    pthread_mutex_unlock(&mu);
}

struct library_state library_flush(void)
{
    pthread_mutex_lock(&mu);
    struct library_state state = {term, 0, leads, !leads && vote == me};
    pthread_mutex_unlock(&mu);
    return state;
}

void library_tick(void)
{
}

bool library_propose(struct bytes command)
{
    (void)command;
    return false;
}

void library_compact(uint64_t index)
{
    (void)index;
}
