/* write.c - writes a scenario as JSON: a line for each step.
 * Layer: tester/cluster/scenario/format. See scenario.h. */
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/util/checked_json.h"

static json_t *object_json(const struct key *keys, const void *base);

static json_t *servers_json(uint32_t servers)
{
    json_t *list = json_array();
    for (int i = 0; i < LIKE_SERVERS_MAX; i++) {
        if (servers & 1U << i) {
            json_array_append_new(list, json_integer(i));
        }
    }
    return list;
}

static json_t *bytes_json(struct bytes bytes)
{
    bool is_text = bytes.size < 2 || memcmp(bytes.data, "0x", 2) != 0;
    for (size_t i = 0; i < bytes.size; i++) {
        is_text &= bytes.data[i] >= ' ' && bytes.data[i] <= '~';
    }
    if (is_text) {
        return json_stringn(bytes.data ? (char *)bytes.data : "", bytes.size);
    }
    char *digits = lab_xmalloc(2 * bytes.size + 3);
    memcpy(digits, "0x", 2);
    for (size_t i = 0; i < bytes.size; i++) {
        snprintf(digits + 2 + 2 * i, 3, "%02x", bytes.data[i]);
    }
    json_t *text = json_string(digits);
    free(digits);
    return text;
}

static json_t *list_json(enum key_type type, const void *at)
{
    const struct bytes *bytes = at;
    json_t *list = json_array();
    for (int i = 0; type == KEY_FAULTS && word_of(type, i); i++) {
        if (*(const int *)at >> i & 1) {
            json_array_append_new(list, json_string(word_of(type, i)));
        }
    }
    for (size_t i = 0; type != KEY_FAULTS && i < bytes->size; i++) {
        const char *text = (const char *)bytes->data + i;
        if (type == KEY_ORDER) {
            json_array_append_new(list, json_integer(*text));
        } else if (i == 0 || text[-1] == ' ') {
            json_array_append_new(list, json_integer(strtol(text, NULL, 10)));
        }
    }
    return list;
}

/* Return NULL if it is 0 and can be left out. */
static json_t *value_json(const struct key *key, const void *base)
{
    const void *at = (const char *)base + key->offset;
    const int *number = at;
    switch (key->type) {
    case KEY_FORMAT:
        return json_string(SCENARIO_FORMAT);
    case KEY_DO:
        return json_string(step_table[*(const enum scenario_kind *)at].word);
    case KEY_CLERK:
    case KEY_GROUP:
    case KEY_SHARD:
    case KEY_SERVER:
        return json_integer(*number);
    case KEY_LEADER:
        return *number != THE_LEADER ? json_integer(*number) : NULL;
    case KEY_GROUP_SET:
    case KEY_SET:
    case KEY_MEMBERS:
    case KEY_SERVERS:
        return key->needed || *number ? servers_json(*(const uint32_t *)at)
                                      : NULL;
    case KEY_COMMAND:
        return *(const char *)at != '\0' ? json_string(at) : NULL;
    case KEY_POLICY:
        return *number > 0 ? json_string(policy_words[*number]) : NULL;
    case KEY_CLERKS:
    case KEY_GROUPS:
    case KEY_SIZE:
    case KEY_MS:
    case KEY_COUNT:
        return *number > 0 ? json_integer(*number) : NULL;
    case KEY_TIME:
        return *(const int64_t *)at > 0 ? json_integer(*(const int64_t *)at)
                                        : NULL;
    case KEY_FLAG:
        return *(const bool *)at ? json_true() : NULL;
    case KEY_NUMBER:
    case KEY_DRIFT:
        return key->needed || *number ? json_integer(*number) : NULL;
    case KEY_HOST:
        return *number > 0   ? json_integer(*number - HOST_SERVER(0))
               : *number < 0 ? json_sprintf("clerk %d", HOST_CLERK(*number))
                             : NULL;
    case KEY_RECORD:
        return *(char *const *)at ? json_loads(*(char *const *)at, 0, NULL)
                                  : NULL;
    case KEY_BYTES:
        return bytes_json(*(const struct bytes *)at);
    case KEY_NUMBERS:
    case KEY_ORDER:
    case KEY_FAULTS:
        return list_json(key->type, at);
    case KEY_METHOD:
    case KEY_TEXT:
        return *(char *const *)at ? json_string(*(char *const *)at) : NULL;
    case KEY_SEED:
        return *(const uint64_t *)at > 0
                   ? json_sprintf("%" PRIu64, *(const uint64_t *)at)
                   : NULL;
    case KEY_RANGE:
        return number[0] > 0 ? json_pack("[i, i]", number[0], number[1]) : NULL;
    case KEY_OBJECT:
        return object_json(key->inner, base);
    default:
        LAB_ASSERT(words_of(key->type).list);
        return word_of(key->type, *number)
                   ? json_string(word_of(key->type, *number))
                   : NULL;
    }
}

/* Return NULL if it would be empty. */
static json_t *object_json(const struct key *keys, const void *base)
{
    json_t *object = json_object();
    for (; keys->name; keys++) {
        json_t *value = value_json(keys, base);
        if (value) {
            json_object_set_new(object, keys->name, value);
        }
    }
    if (json_object_size(object) == 0) {
        json_decref(object);
        return NULL;
    }
    return object;
}

/* Return a copy of a server or of a list of them, with words for aliases. */
static json_t *with_aliases(const json_t *value)
{
    if (json_is_integer(value)) {
        int server = (int)json_integer_value(value);
        return server < ALIAS_FOLLOWER ? json_integer(server)
                                       : json_string(alias_word(server));
    }

    json_t *list = json_array();
    for (size_t i = 0; i < json_array_size(value); i++) {
        json_array_append_new(list, with_aliases(json_array_get(value, i)));
    }
    return list;
}

void step_write(const struct scenario_step *step, FILE *to)
{
    json_t *object = object_json(step_table[step->kind].keys, step);
    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        const json_t *value = json_object_get(object, key->name);
        if (value && aliases_at(step, key) != 0) {
            json_object_set_new(object, key->name, with_aliases(value));
        }
    }

    json_dumpf(object, to, 0);
    json_decref(object);
}

static void write_steps(const struct scenario *scenario, FILE *to)
{
    fputs("[", to);
    for (size_t i = 0; i < scenario->count; i++) {
        fputs(i > 0 ? ",\n    " : "\n    ", to);
        step_write(&scenario->steps[i], to);
    }
    fputs("]", to);
}

void scenario_write(const struct scenario *scenario, FILE *to)
{
    const char *before = "{ ";
    for (const struct key *key = file_keys; key->name; key++) {
        if (key->type == KEY_STEPS) {
            fprintf(to, "%s\"%s\": ", before, key->name);
            write_steps(scenario, to);
        } else {
            json_t *value = value_json(key, scenario);
            if (!value) {
                continue;
            }
            fprintf(to, "%s\"%s\": ", before, key->name);
            json_dumpf(value, to, JSON_ENCODE_ANY);
            json_decref(value);
        }
        before = ",\n  ";
    }
    fputs(" }\n", to);
}

void scenario_print_settings(const struct scenario *scenario, FILE *to)
{
    int every = scenario->snapshot_every % SCENARIO_SNAPSHOTS_NEVER;
    struct scenario settings = {.voters = scenario->voters,
                                .first_groups = scenario->first_groups,
                                .snapshot_every = every,
                                .max_raft_state = scenario->max_raft_state};
    bool any = false;
    for (const struct key *key = file_keys; key->name; key++) {
        json_t *value = key->needed ? NULL : value_json(key, &settings);
        if (value) {
            fprintf(to, "%s\"%s\": ", any ? ", " : "      with ", key->name);
            json_dumpf(value, to, JSON_ENCODE_ANY);
            json_decref(value);
            any = true;
        }
    }
    fputs(any ? "\n" : "", to);
}

static void release_texts(const struct key *keys, void *base)
{
    for (; keys->name; keys++) {
        if (keys->type == KEY_OBJECT) {
            release_texts(keys->inner, base);
        } else if (keys->type == KEY_TEXT || keys->type == KEY_METHOD ||
                   keys->type == KEY_RECORD) {
            free(*(char **)((char *)base + keys->offset));
        }
    }
}

void step_release(struct scenario_step *step)
{
    release_texts(step_table[step->kind].keys, step);
    bytes_free(&step->key_bytes);
    bytes_free(&step->value);
}

void scenario_release(struct scenario *scenario)
{
    for (size_t i = 0; i < scenario->count; i++) {
        step_release(&scenario->steps[i]);
    }
    free(scenario->steps);
    release_texts(file_keys, scenario);
    *scenario = (struct scenario){.count = 0};
}

char *scenario_text(const struct scenario *scenario)
{
    char *text = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&text, &size);
    LAB_ASSERT(stream);
    scenario_write(scenario, stream);
    fclose(stream);
    return text;
}
