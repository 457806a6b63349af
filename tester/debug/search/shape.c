/* shape.c - what a server looks like, apart from the numbers of terms and
 * servers. Layer: tester/debug/search. See shape.h. */
#include "tester/debug/search/shape.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "labrpc/flow.h"
#include "persister/persister.h"
#include "sim/sim.h"
#include "tester/cluster/harness/lab.h"

static uint64_t mix(uint64_t a, uint64_t b)
{
    uint64_t both[] = {a, b};
    return sim_digest(bytes_of(both, sizeof(both)));
}

void shape_add(struct shape *shape, uint64_t number)
{
    shape->rest = mix(shape->rest, number);
}

void shape_add_term(struct shape *shape, uint64_t term)
{
    if (shape->term_count < SHAPE_TERMS) {
        shape->terms[shape->term_count++] = term;
    } else {
        shape_add(shape, term);
    }
}

void shape_add_server(struct shape *shape, int server)
{
    if (shape->server_count < SHAPE_SERVERS) {
        shape->servers[shape->server_count++] = server;
    } else {
        shape_add(shape, (uint64_t)server);
    }
}

/* ---- Saved records ------------------------------------------------------*/

/* The record as text if the bytes are one of this type, and all of one. */
static char *text_of(struct record_type *type, struct bytes state)
{
    char *text = NULL;
    void *record = lab_xcalloc(1, type->size);
    if (record_unpack(type, state, record) == LAB_OK) {
        struct bytes again = record_pack(type, record);
        text = bytes_equal(again, state) ? record_print(type, record) : NULL;
        bytes_free(&again);
    }
    record_free(type, record);
    free(record);
    return text;
}

/* By name, because each source file has its own copy of a type. */
static bool is_message(const struct labrpc_method *const *methods,
                       const struct record_type *type)
{
    for (; *methods; methods++) {
        if (strcmp((*methods)->args->name, type->name) == 0 ||
            strcmp((*methods)->reply->name, type->name) == 0) {
            return true;
        }
    }
    return false;
}

/* Several types may fit a short state, and their order in the plug-in depends
 * on the compiler. So prefer the largest, and break ties by name. */
static bool precedes(const struct record_type *a, const struct record_type *b)
{
    return a->size != b->size ? a->size > b->size
                              : strcmp(a->name, b->name) < 0;
}

/* NULL: no type of the plug-in fits. */
static char *saved_text(const struct server *server, struct bytes state)
{
    const struct labrpc_method *const *methods = server->impl.rpcs;
    if (!*methods || state.size == 0) {
        return NULL;
    }
    struct record_type *const *type = (*methods)->args->first;
    char *text = NULL;
    const struct record_type *best = NULL;
    for (; type < (*methods)->args->last; type++) {
        if ((best && !precedes(*type, best)) || is_message(methods, *type)) {
            continue;
        }
        char *reading = text_of(*type, state);
        if (reading) {
            free(text);
            text = reading;
            best = *type;
        }
    }
    return text;
}

/* The end of a string of JSON, behind its quote. */
static char *string_end(char *at)
{
    for (at++; *at && *at != '"'; at++) {
        at += *at == '\\' && at[1];
    }
    return at + (*at == '"');
}

/* A number behind the name of a field: blank it if it is a term or a server. */
static void take_number(struct shape *shape, const char *name, char *value)
{
    char *end = value;
    long long number = strtoll(value, &end, 10);
    if (strcasestr(name, "term")) {
        shape_add_term(shape, (uint64_t)number);
    } else if ((strcasestr(name, "vote") && !strcasestr(name, "voters")) ||
               strcasestr(name, "leader") || strcasestr(name, "candidate")) {
        shape_add_server(shape, (int)number);
    } else {
        return;
    }
    memset(value, '#', (size_t)(end - value));
}

static void take_numbers(struct shape *shape, char *text)
{
    for (char *at = text; *at; at++) {
        if (*at != '"') {
            continue;
        }
        char *end = string_end(at);
        if (*end == ':' && (isdigit((unsigned char)end[1]) || end[1] == '-')) {
            *end = '\0';
            take_number(shape, at, end + 1);
            *end = ':';
        }
        at = end - 1;
    }
}

/* text: the bytes as text, or NULL. */
static void add_content(struct shape *shape, struct bytes content, char *text)
{
    if (text) {
        take_numbers(shape, text);
        content = bytes_of_text(text);
    }
    shape_add(shape, sim_digest(content));
    free(text);
}

void shape_add_saved(struct shape *shape, const struct server *server)
{
    struct bytes state = persister_state(server->wired.persister);
    struct bytes snapshot = persister_snapshot(server->wired.persister);
    add_content(shape, state, saved_text(server, state));
    shape_add(shape, sim_digest(snapshot));
    bytes_free(&state);
    bytes_free(&snapshot);
}

void shape_add_message(struct shape *shape, const struct server *server,
                       const struct flow_message *message)
{
    const struct labrpc_method *const *method = server->impl.rpcs;
    char *text = NULL;
    for (; !text && *method; method++) {
        text = text_of(message->is_reply ? (*method)->reply : (*method)->args,
                       message->content);
    }
    shape_add(shape, message->is_reply);
    add_content(shape, message->content, text);
}

/* ---- All servers --------------------------------------------------------*/

enum { TERMS_MAX = SEARCH_SERVERS_MAX * SHAPE_TERMS };

struct ranks {
    uint64_t terms[TERMS_MAX]; /* rising */
    uint64_t ranks[TERMS_MAX];
    size_t count;
};

static int by_value(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a;
    uint64_t y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}

/* Whether one term follows the other matters: the next candidate may take the
 * same. How far they are apart beyond that does not. */
static void rank_terms(struct ranks *ranks, const struct shape *shapes,
                       int count)
{
    uint64_t before = 0;
    uint64_t rank = 0;
    ranks->count = 0;
    for (int i = 0; i < count; i++) {
        memcpy(ranks->terms + ranks->count, shapes[i].terms,
               shapes[i].term_count * sizeof(uint64_t));
        ranks->count += shapes[i].term_count;
    }
    qsort(ranks->terms, ranks->count, sizeof(uint64_t), by_value);
    for (size_t i = 0; i < ranks->count; i++) {
        uint64_t gap = ranks->terms[i] - before;
        rank += gap < 2 ? gap : 2;
        ranks->ranks[i] = rank;
        before = ranks->terms[i];
    }
}

/* order[k]: the server that gets number k; number[]: the inverse. */
static uint64_t key_in_order(const struct shape *shapes, int count,
                             const int *order)
{
    uint64_t key = 0;
    int number[SEARCH_SERVERS_MAX];
    for (int k = 0; k < count; k++) {
        number[order[k]] = k;
    }
    for (int k = 0; k < count; k++) {
        const struct shape *shape = &shapes[order[k]];
        key = mix(key, shape->rest);
        for (size_t i = 0; i < shape->server_count; i++) {
            int server = shape->servers[i];
            bool ours = server >= 0 && server < count;
            key = mix(key, (uint64_t)(ours ? number[server] : server - count));
        }
    }
    return key;
}

/* The least of all orders. */
static uint64_t least_key(const struct shape *shapes, int count, int *order,
                          int fixed)
{
    if (fixed == count) {
        return key_in_order(shapes, count, order);
    }
    uint64_t least = UINT64_MAX;
    for (int i = fixed; i < count; i++) {
        int first = order[i];
        order[i] = order[fixed];
        order[fixed] = first;
        uint64_t key = least_key(shapes, count, order, fixed + 1);
        least = key < least ? key : least;
        order[fixed] = order[i];
        order[i] = first;
    }
    return least;
}

uint64_t shapes_key(const struct shape *shapes, int count, int fixed)
{
    struct shape ranked[SEARCH_SERVERS_MAX];
    struct ranks ranks;
    int order[SEARCH_SERVERS_MAX];
    rank_terms(&ranks, shapes, count);
    for (int i = 0; i < count; i++) {
        order[i] = i;
        ranked[i] = shapes[i];
        for (size_t k = 0; k < shapes[i].term_count; k++) {
            const uint64_t *found =
                bsearch(&shapes[i].terms[k], ranks.terms, ranks.count,
                        sizeof(uint64_t), by_value);
            shape_add(&ranked[i], ranks.ranks[found - ranks.terms]);
        }
    }
    return least_key(ranked, count, order, fixed);
}
