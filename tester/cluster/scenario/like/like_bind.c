/* like_bind.c - checks that the steps of a scenario suit the test that it
 * names. Layer: tester/cluster/scenario/like. See like.h. */
#include "tester/cluster/scenario/like/like.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/record_fields.h"
#include "base/text.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/cluster/scenario/like/like_shards.h"
#include "tester/cluster/scenario/steered/clerks.h"
#include "tester/cluster/scenario/steered/premise.h"
#include "tester/util/checked_json.h"

static const struct {
    const char *call;
    size_t slot;
} rows[] = {
#define STEP(kind, word, traits, call, slot, ...) {call, slot},
#include "tester/cluster/scenario/format/like_steps.def"
};

const char *like_call(enum scenario_kind kind)
{
    return rows[kind - SCENARIO_KINDS].call;
}

enum role like_role(const struct lab_test *test, enum scenario_kind kind)
{
    size_t slot = rows[kind - SCENARIO_KINDS].slot;
    enum role service = test->service;
    if (kind_is(kind, LOADS) || kind_is(kind, RESHARDS)) {
        return !like_is_sharded(test) ? 0
               : kind_is(kind, LOADS) ? service
                                      : like_controller_role(test);
    }
    if (slot == 0 || !service || role_function(service, slot)) {
        return slot == 0 ? 0 : service;
    }
    unsigned others = role_is_own(service) ? 0 : role_info(service)->with;
    while (others != 0 && !role_function(others & -others, slot)) {
        others &= others - 1;
    }
    return others & -others;
}

/* ---- Arguments -----------------------------------------------------------*/

const struct test_entry *like_rpc(const struct lab_test *test,
                                  const char *method)
{
    const struct test_entry *entry;
    for (size_t i = 0; test->own && (entry = own_entry(i)) != NULL; i++) {
        if (own_find(ENTRY_RPC, test->own->lab, entry->name) == entry &&
            strcmp(strchr(entry->name, '.') + 1, method) == 0 &&
            strncmp(entry->name, "tester.", strlen("tester.")) != 0) {
            return entry;
        }
    }
    return NULL;
}

/* As record_print() writes them: those beyond 2^53 are strings. */
static bool read_number(const json_t *from, enum record_kind kind, int64_t *to)
{
    const char *text = json_string_value(from);
    char *end = NULL;
    errno = 0;
    *to = !text                ? json_integer_value(from)
          : kind == RECORD_U64 ? (int64_t)strtoull(text, &end, 10)
                               : strtoll(text, &end, 10);
    bool is_negative = text ? strchr(text, '-') != NULL : *to < 0;
    return (text ? end > text && *end == '\0' && errno == 0
                 : json_is_integer(from)) &&
           (kind != RECORD_U64 || !is_negative) &&
           (kind != RECORD_INT || *to == (int)*to);
}

static void put_varint(FILE *to, uint64_t number)
{
    for (; number >= 0x80; number >>= 7) {
        fputc((int)(number & 0x7f) | 0x80, to);
    }
    fputc((int)number, to);
}

static bool pack(struct record_type *type, json_t *from, struct bytes *packed,
                 struct text *wrong);

/* Write a field, or one element of a list, as record.h describes. */
static bool put_value(struct record_member member, size_t i, json_t *from,
                      FILE *to, struct text *wrong)
{
    struct bytes bytes = {NULL, 0};
    int64_t number = json_is_true(from);
    bool is_number = member.kind <= RECORD_BOOL;
    bool is_signed = member.kind == RECORD_I64 || member.kind == RECORD_INT;
    bool fits = member.kind == RECORD_BOOL ? json_is_boolean(from)
                : is_number ? read_number(from, member.kind, &number)
                : member.kind == RECORD_LIST
                    ? pack(member.element, from, &bytes, wrong)
                    : bytes_of_json(from, &bytes);
    put_varint(to, (i + 1) << 3 | (is_number ? WIRE_VARINT : WIRE_DELIMITED));
    put_varint(to, !is_number  ? bytes.size
                   : is_signed ? (uint64_t)number << 1 ^ -(uint64_t)(number < 0)
                               : (uint64_t)number);
    if (bytes.size > 0) {
        fwrite(bytes.data, 1, bytes.size, to);
        fits &=
            member.kind != RECORD_TEXT || !memchr(bytes.data, 0, bytes.size);
    }
    bytes_free(&bytes);
    return fits;
}

/* A member that is left out is zero. */
static bool pack(struct record_type *type, json_t *from, struct bytes *packed,
                 struct text *wrong)
{
    char *data = NULL;
    const char *begin = wrong->at;
    FILE *to = open_memstream(&data, &packed->size);
    bool fits = json_is_object(from);
    LAB_ASSERT(to);
    for (void *at = json_object_iter(from); fits && at;
         at = json_object_iter_next(from, at)) {
        const char *name = json_object_iter_key(at);
        json_t *value = json_object_iter_value(at);
        struct record_member member;
        size_t i = 0;
        while ((member = record_member(type, i)).name &&
               strcmp(member.name, name) != 0) {
            i++;
        }
        bool is_list = member.name && member.kind == RECORD_LIST;
        fits = is_list ? json_is_array(value)
                       : member.name && put_value(member, i, value, to, wrong);
        for (size_t k = 0; fits && k < json_array_size(value); k++) {
            fits = put_value(member, i, json_array_get(value, k), to, wrong);
        }
        if (!fits && wrong->at == begin) {
            text_put(wrong, "\"%.40s\" does not fit RECORD(%s, %s)", name,
                     type->name, type->fields);
        }
    }
    fclose(to);
    packed->data = (uint8_t *)data;
    return fits;
}

static bool pack_args(const struct lab_test *test,
                      const struct scenario_step *step, struct bytes *packed,
                      struct text *wrong)
{
    const struct test_rpc *rpc = like_rpc(test, step->method)->data;
    json_auto_t *object = json_loads(step->args ? step->args : "{}", 0, NULL);
    return pack(rpc->args, CHECKED_JSON(object), packed, wrong);
}

struct bytes like_args(const struct lab_test *test,
                       const struct scenario_step *step)
{
    char wrong[1];
    struct bytes packed;
    bool filled =
        pack_args(test, step, &packed, &(struct text){wrong, wrong + 1});
    LAB_ASSERT(filled);
    return packed;
}

/* ---- Steps ---------------------------------------------------------------*/

static bool lab_has(const struct lab_test *test,
                    const struct scenario_step *step)
{
    enum role service = test->service;
    if (step->caller < 0 && !role_has_clerks(service)) {
        return false;
    }
    switch (step->kind) {
    case LIKE_CALL:
    case LIKE_ERASE_DISK:
        return role_is_own(service);
    case LIKE_EPISODE:
        return test->own != NULL;
    case LIKE_OFFER:
        return !service;
    case LIKE_POLL:
    case LIKE_SLOW_APPLY:
        return role_has_raft(service);
    case LIKE_SUBMIT:
        return service == ROLE_RSM;
    case LIKE_DEMAND:
        return premise_suits(test, step->demand.what);
    case LIKE_DEMAND_SHARD:
        return premise_suits(test, DEMAND_SHARD);
    case LIKE_DEMAND_KEYS:
    case LIKE_DEMAND_MOVE:
    case LIKE_OUTAGE:
        return like_is_sharded(test);
    case LIKE_CONFIGURATION:
        return service && role_info(service)->shards > 0;
    case LIKE_REACH:
    case LIKE_WAIT:
        return role_has_clerks(service);
    default:
        return !kind_is(step->kind, BY_CLERK) || like_role(test, step->kind);
    }
}

static bool suits(const struct lab_test *test, const struct scenario_step *step,
                  struct text *wrong)
{
    if (!lab_has(test, step)) {
        text_put(wrong, "the lab of %s cannot play this \"%s\"%s", test->name,
                 step_word(step->kind), step->caller < 0 ? " of a clerk" : "");
        if (step->kind == LIKE_OUTAGE && scenario_service_of(test->service)) {
            text_put(wrong, "; %s", SCENARIO_TIMED_ADVICE);
        }
        return false;
    }
    if (step->kind != LIKE_CALL) {
        return true;
    }
    if (!like_rpc(test, step->method)) {
        text_put(wrong, "the lab's header has no SERVER_RPC() called %s",
                 step->method);
        return false;
    }
    struct bytes packed;
    bool filled = pack_args(test, step, &packed, wrong);
    bytes_free(&packed);
    return filled;
}

bool like_bind(struct scenario *scenario, const struct lab_test *test,
               const char *name, char error[SCENARIO_ERROR_BYTES])
{
    char what[SCENARIO_ERROR_BYTES / 2] = "";
    struct text wrong = {what, what + sizeof(what)};
    int line = 1;
    if (!test) {
        text_put(&wrong,
                 "like: there is no test %s; if it is a course's, add --course "
                 "FOLDER",
                 scenario->like);
    } else if (test->scenario) {
        text_put(&wrong, "like: %s is a scenario itself; name a test in C",
                 test->name);
    } else if (scenario->servers_named > test->servers ||
               (scenario->servers && scenario->servers != test->servers)) {
        text_put(&wrong,
                 "%s has %d servers, so correct \"servers\" or the steps",
                 test->name, test->servers);
    } else if (scenario->rotation >= test->servers) {
        text_put(&wrong, "rotation: must be a server of %s, from 0 to %d",
                 test->name, test->servers - 1);
    }
    if (test && what[0] == '\0') {
        like_shards_suit(scenario, test, NULL, &wrong);
    }
    for (size_t i = 0; test && what[0] == '\0' && i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (!suits(test, step, &wrong) ||
            !like_shards_suit(scenario, test, step, &wrong)) {
            line = step->line;
        }
    }
    for (char *at = what; *at; at++) { /* it may quote the file */
        *at = *at < ' ' || *at > '~' ? '?' : *at;
    }
    snprintf(error, SCENARIO_ERROR_BYTES, "%s:%d: %s", name, line, what);
    scenario->test = what[0] == '\0' ? test : NULL;
    if (scenario->test) {
        scenario->servers = test->servers; /* the file need not say it */
    }
    return scenario->test != NULL;
}
