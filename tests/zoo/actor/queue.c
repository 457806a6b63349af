/* queue.c - the only memory that this Raft's threads share. */
#include "tests/zoo/actor/actor.h"

struct event *event_new(enum purpose purpose)
{
    struct event *event = lab_xcalloc(1, sizeof(*event));
    event->purpose = purpose;
    return event;
}

void event_free(struct event *event)
{
    FREE(message, &event->message);
    bytes_free(&event->item.bytes);
    free(event);
}

void events_push(struct events *list, struct event *event)
{
    event->next = NULL;
    if (list->first == NULL) {
        list->first = event;
    } else {
        list->last->next = event;
    }
    list->last = event;
}

struct event *events_pop(struct events *list)
{
    struct event *event = list->first;
    if (event != NULL) {
        list->first = event->next;
    }
    return event;
}

void queue_init(struct queue *queue)
{
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&queue->filled, &attributes);
    pthread_condattr_destroy(&attributes);
    pthread_mutex_init(&queue->mutex, NULL);
}

void queue_close(struct queue *queue)
{
    pthread_mutex_lock(&queue->mutex);
    queue->closed = true;
    pthread_cond_broadcast(&queue->filled);
    pthread_mutex_unlock(&queue->mutex);
}

void queue_destroy(struct queue *queue)
{
    for (struct event *event; (event = events_pop(&queue->events)) != NULL;) {
        event_free(event);
    }
    pthread_cond_destroy(&queue->filled);
    pthread_mutex_destroy(&queue->mutex);
}

bool queue_put(struct queue *queue, struct event *event)
{
    pthread_mutex_lock(&queue->mutex);
    events_push(&queue->events, event);
    bool taken = --queue->spare >= 0;
    pthread_cond_signal(&queue->filled);
    pthread_mutex_unlock(&queue->mutex);
    return taken;
}

void queue_ask(struct queue *queue, struct event *event)
{
    event->awaited = true;
    pthread_cond_init(&event->finished, NULL);
    pthread_mutex_lock(&queue->mutex);
    if (!queue->closed) {
        events_push(&queue->events, event);
        pthread_cond_signal(&queue->filled);
        while (!event->done) {
            pthread_cond_wait(&event->finished, &queue->mutex);
        }
    }
    pthread_mutex_unlock(&queue->mutex);
    pthread_cond_destroy(&event->finished);
}

void queue_finish(struct queue *queue, struct event *event)
{
    pthread_mutex_lock(&queue->mutex);
    event->done = true;
    pthread_cond_signal(&event->finished);
    pthread_mutex_unlock(&queue->mutex);
}

struct event *queue_take(struct queue *queue)
{
    pthread_mutex_lock(&queue->mutex);
    queue->spare++;
    while (!queue->closed && queue->events.first == NULL) {
        pthread_cond_wait(&queue->filled, &queue->mutex);
    }
    struct event *event = queue->closed ? NULL : events_pop(&queue->events);
    pthread_mutex_unlock(&queue->mutex);
    return event;
}

bool queue_drain(struct queue *queue, uint64_t deadline, struct events *to)
{
    struct timespec until = {(time_t)(deadline / 1000),
                             (long)(deadline % 1000) * 1000000};
    pthread_mutex_lock(&queue->mutex);
    if (!queue->closed && queue->events.first == NULL && deadline > 0) {
        pthread_cond_timedwait(&queue->filled, &queue->mutex, &until);
    }
    *to = queue->events;
    queue->events.first = NULL;
    queue->spare = 0;
    bool open = !queue->closed;
    pthread_mutex_unlock(&queue->mutex);
    return open;
}
