/* fuzz_cluster_wire.c - libFuzzer target: what a cluster reads from sockets.
 * Layer: tests. The readers of frames and of Redis's requests must find the
 * same, however the bytes are divided among reads. Each request gets one reply,
 * and none reaches a clerk without the secret or within a transaction. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/random.h"
#include "hosts/cluster/frame.h"
#include "hosts/cluster/session.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct stream {
    struct bytes rest;
    size_t step;
};

static struct bytes next_piece(struct stream *stream, size_t most)
{
    size_t size = most < stream->step ? most : stream->step;
    size = size < stream->rest.size ? size : stream->rest.size;
    struct bytes piece = bytes_of(stream->rest.data, size);
    stream->rest = bytes_of(piece.data + size, stream->rest.size - size);
    return piece;
}

static size_t pull(void *stream, void *to, size_t most)
{
    LAB_ASSERT(most > 0);
    struct bytes piece = next_piece(stream, most);
    memcpy(to, piece.data, piece.size);
    return piece.size;
}

static void read_frames(struct bytes input, size_t step)
{
    struct frame frame = {0}, inner = {0};
    (void)frame_read(pull, &(struct stream){input, step}, &frame);
    FREE(frame, &frame);

    struct bytes wire =
        frame_pack("KV.Get", &record_frame, &(struct frame){NULL, input});
    LAB_ASSERT(frame_read(pull, &(struct stream){wire, step}, &frame));
    LAB_ASSERT(UNPACK(frame, frame.body, &inner) == LAB_OK);
    LAB_ASSERT(bytes_equal(inner.body, input));
    FREE(frame, &inner);
    FREE(frame, &frame);
    wire.size--;
    LAB_ASSERT(!frame_read(pull, &(struct stream){wire, step}, &frame));
    bytes_free(&wire);
}

static bool saw_secret;

static bool is_secret(struct bytes offered)
{
    bool matches = bytes_equal(offered, bytes_of_text("pw"));
    saw_secret |= matches;
    return matches;
}

static void drop_one_reply(struct queue *replies)
{
    for (size_t left = 1; left > 0; left--) {
        const char *line = (char *)replies->bytes.data;
        LAB_ASSERT(line);
        const char *end = memmem(line, replies->bytes.size, "\r\n", 2);
        LAB_ASSERT(end && strchr("+-:$=*%", line[0]));
        size_t number = strchr("+-", line[0]) ? 0 : strtoul(line + 1, NULL, 10);
        left += line[0] == '*' ? number : line[0] == '%' ? 2 * number : 0;
        end += strchr("$=", line[0]) ? number + 2 : 0;
        LAB_ASSERT(memcmp(end, "\r\n", 2) == 0);
        queue_drop(replies, end + 2 - line);
    }
}

static void obey(struct session *session, const struct request *request)
{
    struct session before = *session;
    struct operation operation = session_obey(session, request);
    if (operation.kind != OP_NONE) {
        LAB_ASSERT(saw_secret && !before.in_transaction);
        session_finish(session, &operation);
    }
    if (session->replies.bytes.data[0] == '-') {
        LAB_ASSERT(session->is_trusted == before.is_trusted);
        LAB_ASSERT(session->speaks_resp3 == before.speaks_resp3);
    }
    drop_one_reply(&session->replies);
    LAB_ASSERT(session->replies.bytes.size == 0);
    session->has_quit = false;
}

/* Return a hash of the requests up to the first error. */
static uint64_t read_requests(struct stream stream)
{
    uint64_t hash = 0;
    struct request request;
    struct resp *resp = resp_new();
    enum resp_result result = RESP_MORE;
    struct session session = {.is_secret = is_secret};
    saw_secret = false;
    LAB_ASSERT(resp);
    while (result == RESP_MORE && stream.rest.size > 0) {
        struct bytes piece = next_piece(&stream, SIZE_MAX);
        while ((result = resp_read(resp, &piece, &request)) == RESP_REQUEST) {
            LAB_ASSERT(request.count > 0);
            obey(&session, &request);
            hash = random_key(hash, request.count);
            for (size_t i = 0; i < request.count && i < REQUEST_WORDS_KEPT;
                 i++) {
                for (size_t at = 0; at < request.words[i].size; at++) {
                    hash = random_key(hash + i, request.words[i].data[at]);
                }
            }
        }
        LAB_ASSERT(result != RESP_MORE || piece.size == 0);
    }
    resp_free(resp);
    return hash;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size > 1) {
        struct bytes input = bytes_of(data + 1, size - 1);
        size_t step = data[0] + 1;
        read_frames(input, step);
        LAB_ASSERT(read_requests((struct stream){input, step}) ==
                   read_requests((struct stream){input, size}));
    }
    return 0;
}
