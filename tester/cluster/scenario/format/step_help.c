/* step_help.c - lists all kinds of steps, for "raftlab help steps".
 * Layer: tester/cluster/scenario/format. See scenario.h. */
#include <string.h>

#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/scenario/format/table.h"

/* The keys of a step; those that may be left out in [ ]. */
static void print_keys(const struct key *keys, FILE *to)
{
    for (const struct key *key = keys; key->name; key++) {
        if (key->type != KEY_DO && key->type != KEY_TEXT &&
            strcmp(key->name, "may_refuse") != 0 &&
            strcmp(key->name, "after_ms") != 0) {
            fprintf(to, key->needed ? " %s" : " [%s]", key->name);
        }
    }
}

/* One set of values serves all kinds: each prints only the keys it has. */
static void print_example(enum scenario_kind kind, bool is_timed, FILE *to)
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
        .reach = is_timed ? 0 : 1U << 1,
        .at_ns = is_timed ? 2000000000 : 0,
        .command = "x",
        .key = "k",
        .point = AFTER_SAVE,
        .voters = kind == DO_CHANGE ? 1U << 0 | 1U << 1 : 0,
        .disk = WRITES_WAIT,
        .state = LINK_CUT,
    };
    if (kind == DO_DISTURB) {
        step.disturb.servers = 1 << 0 | 1 << 1;
        step.disturb.faults = LOSE_REQUEST | LOSE_REPLY;
        step.disturb.per_1000 = 200;
    } else if (kind == DO_EXPECT) {
        step.with = 0;
    } else if (kind == DO_DELAY) {
        step.delay.least_ms = 5;
        step.delay.most_ms = 50;
    }
    bool may_end_early = false;
    for (const struct key *key = step_table[kind].keys; key->name; key++) {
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

static void print_kinds(bool are_timed, FILE *to)
{
    for (enum scenario_kind kind = 0; kind < SCENARIO_KINDS; kind++) {
        if ((step_key(kind, "at_ns") != NULL) == are_timed) {
            fprintf(to, "  %s:", step_table[kind].word);
            print_keys(step_table[kind].keys, to);
            print_example(kind, are_timed, to);
        }
    }
}

void steps_print(FILE *to)
{
    fputs("\nSteps of a timed scenario:\n", to);
    print_kinds(true, to);

    fputs("\nSteps that take no time, as shrink and search write them:\n", to);
    print_kinds(false, to);
    fputs("\nMessages to the servers in \"hold\" wait for a \"release\", and\n"
          "so do the answers of the servers in \"late\". With\n"
          "\"silent\": true, nothing that the new leader sends arrives.\n",
          to);
    fputs("\nSteps of a scenario with \"like\", each of which may have "
          "\"after_ms\":\n",
          to);
    for (int i = SCENARIO_KINDS; i < ALL_SCENARIO_KINDS; i++) {
        fprintf(to, "  %s:", step_table[i].word);
        print_keys(step_table[i].keys, to);
        fputc('\n', to);
    }
}
