/* ruling.c - one verdict from those of a run and of its judge.
 * Layer: tester/run/process. See ruling.h. */
#include "tester/run/process/ruling.h"

#include <stdio.h>
#include <string.h>

#include "tester/util/clean_text.h"

/* The figures, and why a test is not applicable, are the judge's. */
static void confirm(struct verdict *claimed, const struct verdict *found)
{
    struct lab_stats own = claimed->stats;
    claimed->stats = found->stats;
    claimed->stats.situations = own.situations;
    claimed->stats.faults = own.faults;
    claimed->stats.storm_percent = own.storm_percent;
    claimed->figures = found->figures;
    claimed->abandoned = found->abandoned;
    claimed->run.now = found->run.now;
    memcpy(claimed->rule, found->rule, sizeof(found->rule));
    memcpy(claimed->what, found->what, sizeof(found->what));
}

/* A grade replaces an "unknown" run, so claiming that would hide a failure. */
bool ruling_is_needed(const struct verdict *claimed)
{
    return verdict_passed(claimed->kind) || verdict_blames_test(claimed) ||
           claimed->kind == VERDICT_UNKNOWN;
}

static void add_line(struct verdict *verdict, const char *line)
{
    size_t used = strnlen(verdict->what, sizeof(verdict->what) / 2);
    snprintf(verdict->what + used, sizeof(verdict->what) - used, "\n%s", line);
    clean_text(verdict->what, sizeof(verdict->what));
}

void ruling_without_judge(struct verdict *claimed)
{
    if (verdict_blames_test(claimed)) {
        add_line(claimed,
                 "either the test has a mistake, or the solution has written "
                 "to its memory; a run with --judge tells which");
    }
}

/* It counts as a crash, or damaging the test would avoid the safety cap. The
 * run's own sentence is dropped, because it may quote a hidden test. */
static void refute_fault(struct verdict *claimed)
{
    claimed->kind =
        claimed->run.end == SIM_LIVELOCK ? VERDICT_LIVELOCK : VERDICT_CRASH;
    snprintf(claimed->rule, sizeof(claimed->rule), "%s", TEST_DAMAGE_RULE);
    snprintf(claimed->what, sizeof(claimed->what),
             "the run claims that the test broke down, but that did not happen "
             "when the judge repeated it without the solution's code");
    claimed->run.what[0] = '\0';
}

void ruling_make(struct verdict *claimed, const struct verdict *found)
{
    const char *claim = verdict_text(claimed->kind);
    bool stands = found->kind == VERDICT_FAIL ||
                  found->kind == VERDICT_NOT_JUDGED ||
                  found->kind == VERDICT_INTERNAL;
    if (verdict_blames_test(claimed) && !stands) {
        refute_fault(claimed);
        return;
    }
    if (found->kind == claimed->kind && !stands) {
        confirm(claimed, found);
        return;
    }
    memcpy(claimed, found, offsetof(struct verdict, wall_s));
    /* Where puppets wait says nothing about the code under test. */
    claimed->run.threads[0] = '\0';
    claimed->run.stack_count = claimed->run.advice_count = 0;
    if (verdict_blames_test(found)) {
        claimed->run.stack_count = found->run.stack_count > 0; /* the test's */
        add_line(claimed, "this happens without the solution's code too, as "
                          "the judge has shown");
    }
    if (stands) {
        return;
    }
    char other[64] = "";
    if (found->kind != VERDICT_UNCONFIRMED) {
        snprintf(other, sizeof(other), "the judge ends with \"%s\"%s",
                 verdict_text(found->kind), found->what[0] ? ": " : "");
    }
    claimed->kind = VERDICT_UNCONFIRMED;
    claimed->rule[0] = '\0';
    snprintf(claimed->what, sizeof(claimed->what),
             "no verdict from this run: it claims \"%s\", but %s%.800s", claim,
             other, found->what);
    clean_text(claimed->what, sizeof(claimed->what));
}
