/* log.c - debug output by topic.
 * Layer: raftapi. The selection is set before threads exist. lab_log() does
 * not allocate, wait or change errno: a run must be the same with and without
 * its output. */
#include <errno.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raftapi/service.h"

enum { LINE_BYTES = 2048 };

static struct {
    void (*write)(sim_ns, int, const char *, const char *);
    char *topics; /* NULL: none */
    struct sim_mutex mutex;
} selection;

void lab_log_select(const char *topics,
                    void (*write)(sim_ns now, int server, const char *topic,
                                  const char *text))
{
    free(selection.topics);
    selection.topics = NULL;
    selection.write = NULL;
    if (topics && topics[0] != '\0') {
        size_t size = strlen(topics) + 1;
        selection.topics = sim_framework_alloc(size);
        memcpy(selection.topics, topics, size);
        selection.write = write;
    }
}

bool lab_log_lists(const char *topics, const char *topic)
{
    LAB_ASSERT(topic);
    size_t wanted = strlen(topic);
    while (*topics != '\0') {
        size_t size = strcspn(topics, ",");
        if ((size == 3 && memcmp(topics, "all", 3) == 0) ||
            (size == wanted && size > 0 && memcmp(topics, topic, size) == 0)) {
            return true;
        }
        topics += size + (topics[size] == ',');
    }
    return false;
}

bool lab_log_shows(const char *topic)
{
    return selection.write && lab_log_lists(selection.topics, topic);
}

void lab_log(const char *topic, const char *format, ...)
{
    if (!selection.write) {
        return; /* the usual case */
    }
    int former_errno = errno; /* vsnprintf() and write may change it */
    if (lab_log_lists(selection.topics, topic)) {
        char text[LINE_BYTES];
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(text, sizeof(text), format, arguments);
        va_end(arguments);
        sim_ns now = sim_now();
        int server = sim_server();
        sim_enter(&selection.mutex);
        selection.write(now, server, topic, text);
        sim_leave(&selection.mutex);
    }
    errno = former_errno;
}
