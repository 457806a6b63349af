/* resp.h - reads the requests of Redis's protocol, with hiredis.
 * Layer: hosts/cluster. No I/O; one thread at a time for each reader. */
#ifndef HOSTS_CLUSTER_RESP_H
#define HOSTS_CLUSTER_RESP_H

#include "base/bytes.h"

enum {
    REQUEST_BYTES_MAX = 1 << 20,
    REQUEST_WORDS_MAX = 1024,
    REQUEST_WORDS_KEPT = 7, /* as many as HELLO takes */
};

struct request {
    size_t count; /* of all words; at least 1 */
    /* The first, and then empty ones; valid until the reader's next call. */
    struct bytes words[REQUEST_WORDS_KEPT];
};

enum resp_result { RESP_REQUEST, RESP_MORE, RESP_MALFORMED, RESP_TOO_LARGE };

struct resp;

/* NULL: this program was built without hiredis. */
struct resp *resp_new(void);
void resp_free(struct resp *resp);

/* Consume *input, of any origin, up to the end of the next request. RESP_MORE:
 * all of it is consumed. After an error the reader can only be freed. */
enum resp_result resp_read(struct resp *resp, struct bytes *input,
                           struct request *request);

#endif
