/* sentence.c - says in a sentence what a step does.
 * Layer: tester/cluster/scenario. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/table.h"

static const struct key *find_key(const struct step_row *row, const char *name,
                                  size_t length)
{
    for (const struct key *key = row->keys; key->name; key++) {
        if (strlen(key->name) == length &&
            strncmp(key->name, name, length) == 0) {
            return key;
        }
    }
    LAB_BUG("the sentence of '%s' has no key at '%s'", row->word, name);
}

/* "server 1", "servers 0, 1 and 2", "no server". */
static void print_servers(uint32_t servers, FILE *to)
{
    int left = __builtin_popcount(servers);
    fputs(left == 0 ? "no server" : left == 1 ? "server " : "servers ", to);
    for (int i = 0; i < 32; i++) {
        if (servers & 1U << i) {
            left--;
            fprintf(to, "%d%s", i, left > 1 ? ", " : left == 1 ? " and " : "");
        }
    }
}

/* Print the value of a key; false if it is 0. A flag is its name. */
static bool print_key(const struct scenario_step *step, const struct key *key,
                      FILE *to)
{
    const void *at = (const char *)step + key->offset;
    if (words_of(key->type).list) {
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
        fprintf(to, *(const int *)at == THE_LEADER ? "the leader" : "server %d",
                *(const int *)at);
        return true;
    case KEY_SET:
    case KEY_MEMBERS:
    case KEY_SERVERS:
        print_servers(*(const uint32_t *)at, to);
        return *(const uint32_t *)at != 0;
    case KEY_COMMAND:
        fputs(at, to);
        return *(const char *)at != '\0';
    case KEY_COUNT:
        fprintf(to, "%d", *(const int *)at);
        return *(const int *)at > 0;
    case KEY_FLAG:
        fputs(key->name, to);
        return *(const bool *)at;
    default:
        LAB_BUG("no sentence has a '%s'", key->name);
    }
}

void step_sentence(const struct scenario_step *step, char *text, size_t size)
{
    const struct step_row *row = &step_table[step->kind];
    char *whole = NULL;
    size_t whole_size = 0;
    FILE *to = open_memstream(&whole, &whole_size);
    LAB_ASSERT(to);
    if (step->at_ns > 0) {
        fprintf(to, "at %.6f s: ", (double)step->at_ns / 1e9);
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
            all &= print_key(step, find_key(row, at + 1, length), to);
            at += length + 1;
        } else {
            fputc(*at, to);
        }
    }
    fputc('\0', to); /* over what was left out last */
    fclose(to);
    snprintf(text, size, "%s", whole);
    free(whole);
}

/* ---- All kinds ----------------------------------------------------------*/

/* The keys of a step; those that may be left out in [ ]. */
static void print_keys(const struct key *keys, FILE *to)
{
    for (const struct key *key = keys; key->name; key++) {
        if (key->type != KEY_DO && key->type != KEY_TEXT &&
            strcmp(key->name, "may_refuse") != 0) {
            fprintf(to, key->needed ? " %s" : " [%s]", key->name);
        }
    }
}

/* One set of values serves all kinds: each prints only the keys it has. */
static void print_example(enum scenario_kind kind, FILE *to)
{
    struct scenario_step step = {
        .kind = kind,
        .to = 1,
        .shard = 7,
        .group = 1,
        .with = kind == DO_AGREE || kind == DO_CATCH_UP ? 1U << 0 | 1U << 1
                                                        : 1U << 1,
        .senders = 1U << 0,
        .receivers = 1U << 1 | 1U << 2,
        .reach = 1U << 1,
        .command = "x",
        .key = "k",
        .point = AFTER_SAVE,
        .voters = kind == DO_CHANGE ? 1U << 0 | 1U << 1 : 0,
        .disk = WRITES_WAIT,
        .state = LINK_CUT,
    };
    bool may_end_early = false;
    for (const struct key *key = step_table[kind].keys; key->name; key++) {
        if (key->type == KEY_TIME && key->needed) {
            step.at_ns = 500000000;
        }
        if (key->offset == offsetof(struct scenario_step, ms) && key->needed) {
            step.ms = 500;
        }
        may_end_early |= key->type == KEY_TRIGGER;
    }
    step.nth = may_end_early ? 0 : 2;
    char sentence[256];
    step_sentence(&step, sentence, sizeof(sentence));
    fputs("\n    ", to);
    step_write(&step, to);
    fprintf(to, "\n    %s\n", sentence);
}

void steps_print(FILE *to)
{
    for (int i = 0; i < SCENARIO_KINDS; i++) {
        const struct step_row *row = &step_table[i];
        fprintf(to, "  %s:", row->word);
        print_keys(row->keys, to);
        print_example((enum scenario_kind)i, to);
    }
    fputs("\nMessages to the servers in \"hold\" wait for a \"release\", and\n"
          "so do the answers of the servers in \"late\". With\n"
          "\"silent\": true, nothing that the new leader sends arrives.\n",
          to);
}
