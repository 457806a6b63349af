/* kv_memory.c - what the tests of a single server's memory share.
 * Layer: tester/labs. See kv_memory.h. */
#include "tester/labs/kv_memory.h"

#include <stdlib.h>

#include "tester/cluster/harness/saved_sizes.h"
#include "tester/cluster/scenario/steered/steer.h"

char *random_text(struct cluster *c, size_t size)
{
    char *text = lab_xcalloc(1, size + 1);
    uint64_t bits = 0;
    for (size_t i = 0; i < size; i++, bits >>= 4) {
        bits = i % 16 == 0 ? lab_random(c, UINT64_MAX) : bits;
        text[i] = (char)('a' + bits % 16);
    }
    return text;
}

size_t heap_in_use(struct cluster *c)
{
    if (sim_is_real()) {
        end_not_applicable(c, "memory", "real threads share one heap");
    }
    sleep_ms(1000);
    return server_heap_bytes(c, 0);
}

void many_clerks_test(struct cluster *c, size_t clerks, size_t bytes_each,
                      void (*call)(struct cluster *, struct client *, uint64_t,
                                   const char *))
{
    enum { VALUE_BYTES = 1000 };
    struct client **clients = lab_xcalloc(clerks, sizeof(clients[0]));
    char *value = random_text(c, VALUE_BYTES);
    size_t before = heap_in_use(c);
    for (size_t i = 0; i < clerks; i++) {
        clients[i] = client_new(c, NULL);
        call(c, clients[i], i, value);
    }
    size_t after = heap_in_use(c);
    REQUIRE(c, after <= before + clerks * bytes_each, "memory of the server",
            "%zu clerks have made the server's heap grow from %zu to %zu "
            "bytes, by %.1f for each\nthe limit is %zu",
            clerks, before, after, (double)(after - before) / clerks,
            bytes_each);
    kv_check(c, clients[1], "k", value);
    for (size_t i = 0; i < clerks; i++) {
        client_free(c, clients[i]);
    }
    free(clients);
    free(value);
}
