/* key.c - when two runs fail in the same way.
 * Layer: tester/debug/shrink. See key.h. */
#include "tester/debug/shrink/key.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "tester/run/report/rules.h"
#include "tester/util/clean_text.h"

bool key_needs_places(const struct verdict *verdict)
{
    return !verdict_passed(verdict->kind) && verdict->kind != VERDICT_FAIL &&
           verdict->kind != VERDICT_TIMEOUT;
}

/* Where a misused block came from is not where it was misused. */
static bool is_origin(const struct code_site *site)
{
    return site->role == SIM_ALLOCATED || site->role == SIM_FREED;
}

/* Of places, the one whose function comes first in the alphabet: which of two
 * threads closes a deadlock or a race is chance. Those of a crash include
 * threads that the test holds, so only its end counts. */
static const struct code_site *site_of(const struct verdict *verdict)
{
    const struct code_sites *sites = &verdict->sites;
    if (verdict->kind == VERDICT_CRASH && sites->end.function[0] != '\0') {
        return &sites->end;
    }
    const struct code_site *least = sites->count > 0 ? sites->at : &sites->end;
    for (uint32_t i = 1; i < sites->count; i++) {
        const struct code_site *site = &sites->at[i];
        if (!is_origin(site) && strcmp(site->function, least->function) < 0) {
            least = site;
        }
    }
    return least;
}

/* The length of the number or address that begins here, or 0. Within a word, as
 * in "server2", only decimal digits count. */
static size_t number_at(const char *at, bool is_in_word)
{
    size_t sign = !is_in_word && *at == '-';
    size_t hex = strspn(at + sign, "0123456789abcdefxABCDEF");
    bool is_number = !is_in_word && !isalpha((unsigned char)at[sign + hex]) &&
                     strcspn(at + sign, "0123456789") < hex;
    return is_number ? sign + hex : strspn(at, "0123456789");
}

/* Leave out what differs between runs or machines: numbers, the length of a
 * list of them, and the folders of an absolute path. */
static void write_reason(const char *at, char to[KEY_REASON_BYTES])
{
    size_t used = 0;
    for (bool is_in_word = false; *at != '\0' && used + 1 < KEY_REASON_BYTES;) {
        size_t length = number_at(at, is_in_word);
        if (length > 0) {
            to[used++] = '#';
            for (size_t gap = 0; length > 0;
                 length = number_at(at + gap, false)) {
                at += gap + length;
                gap = strspn(at, " ,.:");
            }
        } else if (*at == '/' &&
                   (used == 0 || strchr(" ('\"[", to[used - 1])) &&
                   isalpha((unsigned char)at[1])) {
            at = (const char *)memrchr(at, '/', strcspn(at, " ")) + 1;
        } else {
            to[used++] = *at++;
        }
        is_in_word = isalnum((unsigned char)at[-1]);
    }
    to[used] = '\0';
    clean_line(to, KEY_REASON_BYTES); /* a character may have been cut */
}

struct failure_key key_of(const struct verdict *verdict)
{
    struct failure_key key = {.kind = verdict->kind,
                              .after_test = verdict->after_test != 0};
    const struct code_site *site =
        key_needs_places(verdict) ? site_of(verdict) : NULL;
    memcpy(key.rule, verdict->rule, sizeof(key.rule));
    if (verdict->kind == VERDICT_CRASH) {
        write_reason(verdict->run.reason, key.reason);
    }
    if (site && site->function[0] != '\0') {
        snprintf(key.detail, sizeof(key.detail), "in %s", site->function);
        key.may_mislead = is_origin(site);
    } else if (strcmp(key.rule, "linearizability") == 0) {
        snprintf(key.detail, sizeof(key.detail), "by %s",
                 verdict->append_twice ? "an append that counts twice"
                                       : "a stale or lost value");
        /* Stored findings have that name for any other wrong answer. */
        key.may_mislead = !verdict->append_twice;
    }
    return key;
}

const char *key_headline(const struct failure_key *key)
{
    return key->may_mislead ? "" : key->detail;
}

void key_print_ending(const struct failure_key *key, sim_ns now, FILE *to)
{
    const char *detail = key_headline(key);
    bool is_function = strncmp(detail, "in ", strlen("in ")) == 0;
    fprintf(to, "%s%s%s at %.3f s\n", detail[0] ? " " : "", detail,
            is_function ? "()" : "", (double)now / 1e9);
}

bool key_is_own_demand(const struct failure_key *key)
{
    return rule_is(rule_of(key->kind, key->rule), OWN_DEMAND);
}

bool key_equal(const struct failure_key *a, const struct failure_key *b)
{
    return a->kind == b->kind && a->after_test == b->after_test &&
           strcmp(a->rule, b->rule) == 0 && strcmp(a->detail, b->detail) == 0 &&
           strcmp(a->reason, b->reason) == 0;
}
