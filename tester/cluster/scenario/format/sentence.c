/* sentence.c - says in a sentence what a step does.
 * Layer: tester/cluster/scenario/format. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/util/quoted.h"
#include "tester/util/server_names.h"
#include "tester/util/text.h"

/* {id: 7, key: "a"} of JSON in ASCII. The file has the rest of a long one. */
static void print_record(const char *json, FILE *to)
{
    enum { COLUMNS = 44 };
    int left = COLUMNS;
    for (const char *at = json; *at; at++) {
        size_t length = 0;
        while (isalnum(at[length + 1]) || at[length + 1] == '_') {
            length++;
        }
        if (*at == '"' && strncmp(at + length + 1, "\":", 2) == 0) {
            left -= fprintf(to, "%.*s", (int)length, at + 1);
            at += length + 1;
        } else if (left-- > 0 || strlen(at) <= sizeof("...}")) {
            fputc(*at == '\x7f' ? '?' : *at, to);
        } else {
            fputs("...}", to);
            return;
        }
    }
}

static void print_list(enum key_type type, const void *at, FILE *to)
{
    const struct bytes *bytes = at;
    for (size_t i = 0; type != KEY_FAULTS && i < bytes->size; i++) {
        if (type == KEY_ORDER) {
            fprintf(to, i > 0 ? ", %d" : "%d", bytes->data[i]);
        } else {
            fprintf(to, bytes->data[i] == ' ' ? ",%c" : "%c", bytes->data[i]);
        }
    }
    if (type != KEY_FAULTS) {
        return;
    }

    unsigned bits = *(const unsigned *)at;
    for (unsigned left = bits & MESSAGE_FAULTS; left != 0;) {
        fputs(word_of(type, __builtin_ctz(left)), to);
        left &= left - 1;
        fputs(left == 0 ? "" : left & (left - 1) ? ", " : " or ", to);
    }

    /* The further bits qualify those faults, and are no alternatives. */
    for (unsigned left = bits & ~MESSAGE_FAULTS; left != 0; left &= left - 1) {
        fprintf(to, ", %s", word_of(type, __builtin_ctz(left)));
    }
}

/* False: both sets are empty. */
static bool print_servers(uint32_t servers, uint32_t aliases, FILE *to)
{
    servers &= ~aliases;
    for (uint32_t left = aliases; left != 0;) {
        fputs(alias_phrase(__builtin_ctz(left)), to);
        left &= left - 1;
        int more = __builtin_popcount(left) + (servers != 0);
        fputs(more == 0 ? "" : more == 1 ? " and " : ", ", to);
    }

    if (aliases == 0 || servers != 0) {
        fputs(names_of(servers).text, to);
    }
    return (aliases | servers) != 0;
}

/* Print "server 0", or the phrase of an alias. Returns true. */
static bool print_server(const struct scenario_step *step,
                         const struct key *key, FILE *to)
{
    int server = *(const int *)((const char *)step + key->offset);
    return server == THE_LEADER
               ? print_servers(0, 1U << ALIAS_LEADER, to)
               : print_servers(1U << server, aliases_at(step, key), to);
}

static void print_groups(uint32_t groups, FILE *to)
{
    fputs(groups & (groups - 1) ? "groups " : "group ", to);
    for (uint32_t left = groups; left != 0;) {
        fprintf(to, "%d", __builtin_ctz(left));
        left &= left - 1;
        fputs(left == 0 ? "" : left & (left - 1) ? ", " : " and ", to);
    }
}

/* Print the value of a key; false if it is 0. A flag is its name, unless that
 * is no single word. */
static bool print_key(const struct scenario_step *step, const struct key *key,
                      FILE *to)
{
    const void *at = (const char *)step + key->offset;
    const int *number = at;
    if (words_of(key->type).list && key->type != KEY_FAULTS) {
        const char *word = word_of(key->type, *(const int *)at);
        fputs(word ? word : "", to);
        return word != NULL;
    }
    switch (key->type) {
    case KEY_CLERK:
    case KEY_GROUP:
    case KEY_SHARD:
    case KEY_SERVER:
        fprintf(to, "%d", *(const int *)at);
        return true;
    case KEY_LEADER:
        return print_server(step, key, to);
    case KEY_SET:
    case KEY_MEMBERS:
    case KEY_SERVERS:
        return print_servers(
            *(const uint32_t *)at,
            aliases_at(step, key) | (uint32_t)step->leader << ALIAS_LEADER, to);
    case KEY_GROUP_SET:
        print_groups(*(const uint32_t *)at, to);
        return true;
    case KEY_COMMAND:
        fputs(at, to);
        return *(const char *)at != '\0';
    case KEY_COUNT:
        fprintf(to, "%d", *(const int *)at);
        return *(const int *)at > 0;
    case KEY_MS:
        fprintf(to, *number < 1000 ? "%g ms" : "%g s",
                *number < 1000 ? *number : *number / 1000.0);
        return *number > 0;
    case KEY_FLAG:
        fputs(strchr(key->name, '_') ? "" : key->name, to);
        return *(const bool *)at;
    case KEY_NUMBER:
        fprintf(to, "%d", *number);
        return *number != 0;
    case KEY_DRIFT:
        fprintf(to, *number ? "%g%% %s" : "at the true speed",
                abs(*number) / 10.0, *number > 0 ? "fast" : "slow");
        return true;
    case KEY_HOST:
        fprintf(to, "%s %d", *number > 0 ? "server" : "clerk",
                abs(*number) - 1);
        return *number != 0;
    case KEY_METHOD:
    case KEY_RECORD:
        if (*(char *const *)at && key->type == KEY_RECORD) {
            print_record(*(char *const *)at, to);
        } else if (*(char *const *)at) {
            fputs(*(char *const *)at, to);
        }
        return *(char *const *)at != NULL;
    case KEY_BYTES:
        fputs(quoted(*(const struct bytes *)at, QUOTED_SHORT).text, to);
        return true;
    case KEY_NUMBERS:
    case KEY_ORDER:
    case KEY_FAULTS:
        print_list(key->type, at, to);
        return true;
    default:
        LAB_BUG("no sentence has a '%s'", key->name);
    }
}

static void write_sentence(const struct scenario_step *step, bool with_time,
                           char *text, size_t size)
{
    const struct step_row *row = &step_table[step->kind];
    char *whole = NULL;
    FILE *to = text_stream(&whole, NULL);
    if (step->at_ns > 0 && with_time) {
        fprintf(to, "at %.6f s: ", (double)step->at_ns / 1e9);
    }
    if (step->after_ms > 0) {
        fputs("after ", to);
        print_key(step, step_key(step->kind, "after_ms"), to);
        fputs(", ", to);
    }
    long optional = -1; /* where the part in [ ] began */
    bool all = true;    /* of its values are there */
    for (const char *at = row->sentence; *at; at++) {
        if (*at == '[') {
            optional = ftell(to);
            all = true;
        } else if (*at == ']') {
            fseek(to, all ? 0 : optional, all ? SEEK_CUR : SEEK_SET);
        } else if (*at == '{') {
            size_t length = strcspn(at + 1, "}");
            char name[32]; /* a key that this kind lacks counts as 0 */
            snprintf(name, sizeof(name), "%.*s", (int)length, at + 1);
            const struct key *key = step_key(step->kind, name + (*name == '@'));
            all &=
                key && (*name == '@' ? print_server : print_key)(step, key, to);
            at += length + 1;
        } else {
            fputc(*at, to);
        }
    }
    fputs(step->await ? ", and waits" : "", to);
    fputc('\0', to); /* over what was left out last */
    fclose(to);
    snprintf(text, size, "%s", whole);
    free(whole);
}

void step_sentence(const struct scenario_step *step, char *text, size_t size)
{
    write_sentence(step, true, text, size);
}

void step_clause(const struct scenario_step *step, char *text, size_t size)
{
    write_sentence(step, false, text, size);
}

void step_print(const struct scenario_step *step, size_t number, FILE *to)
{
    char sentence[256];
    const char *note = step->note;
    step_sentence(step, sentence, sizeof(sentence));
    fprintf(to, "%4zu. %s%s%s%s\n", number, sentence, note ? " (" : "",
            note ? note : "", note ? ")" : "");
}
