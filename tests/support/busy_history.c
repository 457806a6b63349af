/* busy_history.c - one register whose clients are always busy.
 * Layer: tests. */
#include "tests/support/busy_history.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/random.h"

/* What a client has pending. */
struct pending {
    int64_t call;
    enum lin_function function;
    int value, expected;
    bool is_done; /* it has taken effect */
    enum lin_outcome outcome;
};

struct maker {
    const struct busy_history *busy;
    struct lin_history *history;
    uint64_t key, draws;
    int64_t now;
    int state, written; /* -1: nil */
    bool was_wrong;
};

static int draw(struct maker *maker, int bound)
{
    return (int)random_below(random_at(maker->key, maker->draws++),
                             (uint64_t)bound);
}

struct text {
    char digits[12];
    struct bytes bytes;
};

static const struct bytes *bytes_of_value(int value, struct text *text)
{
    if (value < 0) {
        return NULL;
    }
    int size = snprintf(text->digits, sizeof(text->digits), "%d", value);
    text->bytes = bytes_of(text->digits, (size_t)size);
    return &text->bytes;
}

static void begin(struct maker *maker, struct pending *pending)
{
    const struct busy_history *busy = maker->busy;
    int kind = draw(maker, busy->reads + busy->writes + busy->changes);
    *pending = (struct pending){
        .call = maker->now,
        .function = kind < busy->reads                  ? LIN_READ
                    : kind < busy->reads + busy->writes ? LIN_WRITE
                                                        : LIN_CAS,
        .value = busy->values ? draw(maker, busy->values) : ++maker->written,
    };
}

static void take_effect(struct maker *maker, struct pending *pending)
{
    const struct busy_history *busy = maker->busy;
    pending->is_done = true;
    if (pending->function == LIN_READ) {
        pending->value = maker->state;
        return;
    }
    pending->expected = maker->state;
    if (pending->function == LIN_CAS && busy->miss_in > 0 &&
        draw(maker, busy->miss_in) == 0) {
        pending->expected++; /* another value */
        pending->outcome = LIN_MISMATCH;
    } else {
        maker->state = pending->value;
    }
}

/* Add the operation to the history. */
static void end(struct maker *maker, const struct pending *pending, int client,
                bool is_open)
{
    const struct busy_history *busy = maker->busy;
    size_t number = lin_op_count(maker->history);
    bool is_read = pending->function == LIN_READ;
    enum lin_outcome outcome = pending->outcome;
    if (pending->function == LIN_CAS && pending->is_done && outcome == LIN_OK &&
        number >= busy->wrong && !maker->was_wrong) {
        outcome = LIN_MISMATCH;
        maker->was_wrong = true;
    }
    struct text new, expected;
    const struct bytes *bytes = bytes_of_value(pending->value, &new);
    lin_call(maker->history,
             &(struct lin_request){
                 .at = pending->call,
                 .client = (uint32_t)client,
                 .function = pending->function,
                 .value = is_read ? NULL : bytes,
                 .expected = pending->function == LIN_CAS
                                 ? bytes_of_value(pending->expected, &expected)
                                 : NULL,
             });
    if (!is_read && busy->open_in > 0) {
        is_open = is_open || draw(maker, busy->open_in) == 0;
    }
    if (!is_open) {
        lin_return(maker->history, number,
                   &(struct lin_response){
                       .at = maker->now, .outcome = outcome, .value = bytes});
    }
}

struct lin_history *busy_history(const struct busy_history *busy, uint64_t seed)
{
    struct maker maker = {
        .busy = busy,
        .history = lin_history_new(&lin_register),
        .key = random_key_text(seed, "busy"),
    };
    struct text first;
    size_t clients = (size_t)busy->clients;
    struct pending *pending = calloc(clients, sizeof(*pending));
    lin_set_initial(maker.history, bytes_of_value(0, &first));
    for (size_t i = 0; i < clients && pending; i++) {
        begin(&maker, &pending[i]);
    }
    while (pending && lin_op_count(maker.history) < busy->ops) {
        int client = draw(&maker, busy->clients);
        maker.now++;
        if (!pending[client].is_done) {
            take_effect(&maker, &pending[client]);
        } else {
            end(&maker, &pending[client], client, false);
            begin(&maker, &pending[client]);
        }
    }
    for (int i = 0; i < busy->clients && pending; i++) {
        end(&maker, &pending[i], i, true);
    }
    free(pending);
    return maker.history;
}

struct lin_history *busy_history_and_easy_violation(size_t ops, int clients)
{
    struct busy_history busy = {.ops = ops,
                                .clients = clients,
                                .values = 8,
                                .reads = 1,
                                .writes = 1,
                                .changes = 2,
                                .miss_in = 4,
                                .wrong = SIZE_MAX};
    struct lin_history *history = busy_history(&busy, 1);
    struct bytes value = bytes_of_text("never written");
    struct lin_request read = {.function = LIN_READ,
                               .key = bytes_of_text("easy")};
    lin_return(history, lin_call(history, &read),
               &(struct lin_response){.at = 1, .value = &value});
    return history;
}
