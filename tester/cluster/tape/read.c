/* read.c - reads a tape.
 * Layer: tester/cluster/tape. See read.h. */
#include "tester/cluster/tape/read.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/tape/code.h"

struct tape {
    struct coder coder;  /* first: turn() finds the tape by it */
    FILE *file, *opened; /* opened: by us */
    char *name;
    struct tape_head head;
    long left; /* bytes of events that have not been read */
    uint64_t events;
    struct event event;
    uint8_t buffer[BUFFER_BYTES];
};

static bool turn(struct coder *coder)
{
    struct tape *tape = (struct tape *)coder;
    size_t wanted = sizeof(tape->buffer);
    if (tape->left < (long)wanted) {
        wanted = (size_t)tape->left;
    }
    size_t got = fread(tape->buffer, 1, wanted, tape->file);
    tape->left -= (long)got;
    coder->at = tape->buffer;
    coder->end = tape->buffer + got;
    return got > 0;
}

struct tape *tape_read(FILE *file, const char *name, char *error, size_t size)
{
    struct tape *tape = lab_xcalloc(1, sizeof(*tape));
    tape->file = file;
    tape->name = lab_xstrdup(name);
    tape->coder.reads = true;
    tape->coder.turn = turn;
    const char *wrong = head_read(file, &tape->head, &tape->left);
    if (wrong) {
        snprintf(error, size, "%s %s", name, wrong);
        tape_close(tape);
        return NULL;
    }
    tape->left -= (long)strlen(TAPE_BEGINS);
    return tape;
}

struct tape *tape_open(const char *path, char *error, size_t size)
{
    FILE *file = fopen(path, "rbe");
    if (!file) {
        snprintf(error, size, "%s: %s", path, strerror(errno));
        return NULL;
    }
    struct tape *tape = tape_read(file, path, error, size);
    if (tape) {
        tape->opened = file;
    } else {
        fclose(file);
    }
    return tape;
}

const struct tape_head *tape_head(const struct tape *tape)
{
    return &tape->head;
}

const struct event *tape_next(struct tape *tape)
{
    if (tape->coder.wrong || !code_event(&tape->coder, &tape->event)) {
        return NULL;
    }
    tape->events++;
    return &tape->event;
}

bool tape_wrong(const struct tape *tape, char *error, size_t size)
{
    if (!tape->coder.wrong || tape->coder.cut) {
        return false;
    }
    snprintf(error, size, "%s is damaged: after event %" PRIu64 " it %s",
             tape->name, tape->events, tape->coder.wrong);
    return true;
}

void tape_close(struct tape *tape)
{
    if (tape) {
        coder_release(&tape->coder);
        FREE(tape_head, &tape->head);
        if (tape->opened) {
            fclose(tape->opened);
        }
        free(tape->name);
        free(tape);
    }
}
