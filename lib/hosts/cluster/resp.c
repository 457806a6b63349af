/* resp.c - reads the requests of Redis's protocol, with hiredis.
 * Layer: hosts/cluster. A request is an array of strings, or an "inline" line
 * of words, which hiredis does not know but redis-benchmark sends. */
#include "hosts/cluster/resp.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"

#ifdef RAFTLAB_NO_HIREDIS

struct resp *resp_new(void)
{
    return NULL;
}

void resp_free(struct resp *resp)
{
    LAB_ASSERT(!resp);
}

enum resp_result resp_read(struct resp *resp, struct bytes *input,
                           struct request *request)
{
    (void)resp, (void)input, (void)request;
    LAB_BUG("there is no reader without hiredis");
}

#else

#include <hiredis/hiredis.h>

#if HIREDIS_MAJOR >= 1
typedef size_t element_count;
#else
typedef int element_count;
#endif

struct resp {
    redisReader *reader;
    redisReplyObjectFunctions ours, usual;
    redisReply *last;
    size_t taken; /* bytes of the request so far */
    uint8_t last_byte;
    bool is_inline;
    char *line; /* these bytes, if it is */
};

/* hiredis would allocate as many elements as a client claims. See "Customizing
 * replies" in its README. */
static void *create_array(const redisReadTask *task, element_count count)
{
    const struct resp *resp = task->privdata;
    return task->parent || count > REQUEST_WORDS_MAX
               ? NULL
               : resp->usual.createArray(task, count);
}

struct resp *resp_new(void)
{
    struct resp *resp = lab_xcalloc(1, sizeof(*resp));
    resp->reader = redisReaderCreate();
    LAB_ASSERT(resp->reader);
    resp->ours = resp->usual = *resp->reader->fn;
    resp->ours.createArray = create_array;
    resp->reader->fn = &resp->ours;
    resp->reader->privdata = resp;
    return resp;
}

void resp_free(struct resp *resp)
{
    freeReplyObject(resp->last);
    redisReaderFree(resp->reader);
    free(resp->line);
    free(resp);
}

static void add_word(struct request *request, const char *word, size_t size)
{
    if (request->count < REQUEST_WORDS_KEPT) {
        request->words[request->count] = bytes_of(word, size);
    }
    request->count++;
}

static size_t head_bytes(size_t number)
{
    return (size_t)snprintf(NULL, 0, "*%zu\r\n", number);
}

static enum resp_result read_array(struct resp *resp, struct bytes piece,
                                   struct request *request)
{
    /* Each try searches an unfinished line from its start, so a try after each
     * lone "\n" would take quadratic time. */
    uint8_t before =
        piece.size > 1 ? piece.data[piece.size - 2] : resp->last_byte;
    resp->last_byte = piece.data[piece.size - 1];
    bool ends_line = before == '\r' && resp->last_byte == '\n';
    void *reply = NULL;
    if (redisReaderFeed(resp->reader, (char *)piece.data, piece.size) !=
            REDIS_OK ||
        (ends_line && redisReaderGetReply(resp->reader, &reply) != REDIS_OK)) {
        return RESP_MALFORMED;
    }
    if (!reply) {
        return RESP_MORE;
    }
    freeReplyObject(resp->last);
    resp->last = reply;
    if (resp->last->type != REDIS_REPLY_ARRAY) {
        return RESP_MALFORMED;
    }
    size_t size = head_bytes(resp->last->elements);
    for (size_t i = 0; i < resp->last->elements; i++) {
        const redisReply *word = resp->last->element[i];
        if (word->type != REDIS_REPLY_STRING) {
            return RESP_MALFORMED;
        }
        add_word(request, word->str, word->len);
        size += head_bytes(word->len) + word->len + strlen("\r\n");
    }
    /* hiredis takes any two bytes for the end of a string. */
    return size == resp->taken ? RESP_REQUEST : RESP_MALFORMED;
}

/* Redis interprets quotes in a line, so they must not pass for data here. */
static enum resp_result read_line(struct resp *resp, struct bytes piece,
                                  struct request *request)
{
    resp->line = lab_xrealloc(resp->line, resp->taken + 1);
    memcpy(resp->line + resp->taken - piece.size, piece.data, piece.size);
    resp->line[resp->taken] = '\0';
    if (piece.data[piece.size - 1] != '\n') {
        return RESP_MORE;
    }
    if (strcspn(resp->line, "\"'") < resp->taken) {
        return RESP_MALFORMED;
    }
    char *rest, *word = strtok_r(resp->line, " \t\r\n", &rest);
    for (; word; word = strtok_r(NULL, " \t\r\n", &rest)) {
        add_word(request, word, strlen(word));
    }
    return RESP_REQUEST;
}

/* Every request ends with a line, so hiredis gets one line at a time, and never
 * a part of the next request. */
enum resp_result resp_read(struct resp *resp, struct bytes *input,
                           struct request *request)
{
    *request = (struct request){.count = 0};
    while (input->size > 0 && request->count == 0) {
        const uint8_t *end = memchr(input->data, '\n', input->size);
        struct bytes piece = bytes_of(
            input->data, end ? (size_t)(end - input->data) + 1 : input->size);
        *input = bytes_of(input->data + piece.size, input->size - piece.size);
        if (resp->taken == 0) {
            resp->is_inline = piece.data[0] != '*';
        }
        resp->taken += piece.size;
        if (resp->taken > REQUEST_BYTES_MAX) {
            return RESP_TOO_LARGE;
        }
        enum resp_result result = resp->is_inline
                                      ? read_line(resp, piece, request)
                                      : read_array(resp, piece, request);
        if (result == RESP_MALFORMED) {
            return result;
        }
        resp->taken = result == RESP_MORE ? resp->taken : 0;
    }
    return request->count > 0 ? RESP_REQUEST : RESP_MORE;
}

#endif
