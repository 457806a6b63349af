/* ruling.c - one verdict from those of a run and of its judge.
 * Layer: tester/run/process. See ruling.h. */
#include "tester/run/process/ruling.h"

#include <stdio.h>
#include <string.h>

#include "tester/util/clean_text.h"

/* The figures, and why a test is not applicable, are the judge's. */
static void confirm(struct verdict *claimed, const struct verdict *found)
{
    uint64_t situations = claimed->stats.situations;
    claimed->stats = found->stats;
    claimed->stats.situations = situations;
    claimed->abandoned = found->abandoned;
    claimed->run.now = found->run.now;
    memcpy(claimed->rule, found->rule, sizeof(found->rule));
    memcpy(claimed->what, found->what, sizeof(found->what));
}

void ruling_make(struct verdict *claimed, const struct verdict *found)
{
    const char *claim = verdict_text(claimed->kind);
    if (found->kind == claimed->kind) {
        confirm(claimed, found);
        return;
    }
    memcpy(claimed, found, offsetof(struct verdict, wall_s));
    /* Where puppets wait says nothing about the code under test. */
    claimed->run.threads[0] = '\0';
    claimed->run.stack_count = claimed->run.advice_count = 0;
    if (found->kind == VERDICT_FAIL || found->kind == VERDICT_NOT_JUDGED ||
        found->kind == VERDICT_INTERNAL) {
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
