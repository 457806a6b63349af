/* link.c - when a host calls another server.
 * Layer: hosts. */
#include "hosts/link.h"

#define LINGER_MS 20

/* When may the next call be made? */
static uint64_t call_at(const struct link *link)
{
    if (!link->waits || link->calls >= LINK_CALLS_MAX) {
        return FOREVER_NS;
    }
    return link->outstanding ? link->sent_ns + LINK_PATIENCE_MS * NS_PER_MS : 0;
}

uint64_t link_due_ns(const struct link *link)
{
    return link->starting ? FOREVER_NS : call_at(link);
}

static bool is_due(const struct link *link)
{
    uint64_t due_ns = call_at(link);
    return !link->crew->ended && due_ns != FOREVER_NS &&
           (due_ns == 0 || crew_now_ns() >= due_ns);
}

/* Waking a real thread is quicker than starting one. True: it is wanted. */
static bool linger(struct link *link)
{
    if (!link->lingers || link->idle || link->crew->ended) {
        return false;
    }
    link->idle = true;
    crew_wait(link->crew, &link->wanted, crew_now_ns() + LINGER_MS * NS_PER_MS);
    link->idle = false;
    return link->starting;
}

static void *call_thread(void *argument)
{
    struct link *link = argument;
    pthread_mutex_lock(&link->crew->mu);
    do {
        link->starting = false;
        while (is_due(link)) {
            link->call(link->peer);
        }
    } while (linger(link));
    crew_quit(link->crew);
    return NULL;
}

void link_start(struct link *link)
{
    if (!link->starting && is_due(link)) {
        link->starting = true;
        if (link->idle) {
            pthread_cond_signal(&link->wanted);
        } else {
            crew_start(link->crew, call_thread, link);
        }
    }
}

void link_called(struct link *link)
{
    link->waits = false;
    link->sent_ns = crew_now_ns();
    link->outstanding = true;
    link->calls++;
}

void link_returned(struct link *link, bool answered)
{
    link->calls--;
    if (answered) {
        /* After a loss the next call waits: a server that cannot be reached is
         * not called in a loop. */
        link->outstanding = false;
    }
}
