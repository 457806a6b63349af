/* verdict.c - names of verdicts.
 * Layer: tester/cluster/harness. */
#include "tester/cluster/harness/verdict.h"

#include <stddef.h>
#include <string.h>

#include "base/text.h"

static const struct {
    const char *text;
    bool passed;
} verdicts[] = {
#define VERDICT_ROW(name, text, passed) [name] = {text, passed},
    VERDICTS(VERDICT_ROW)
#undef VERDICT_ROW
};

static bool is_known(enum verdict_kind kind)
{
    return (size_t)kind < sizeof(verdicts) / sizeof(verdicts[0]);
}

const char *verdict_text(enum verdict_kind kind)
{
    return is_known(kind) ? verdicts[kind].text : "unknown";
}

bool verdict_passed(enum verdict_kind kind)
{
    return is_known(kind) && verdicts[kind].passed;
}

bool verdict_is_undecided(enum verdict_kind kind)
{
    return kind == VERDICT_UNKNOWN || kind == VERDICT_NOT_JUDGED ||
           kind == VERDICT_UNCONFIRMED;
}

bool verdict_is_costly(enum verdict_kind kind)
{
    return kind == VERDICT_LIVELOCK || kind == VERDICT_NOT_JUDGED;
}

bool verdict_blames_test(const struct verdict *verdict)
{
    return verdict->kind == VERDICT_INTERNAL &&
           strcmp(verdict->rule, TEST_FAULT_RULE) == 0;
}

static void copy_text(char *to, size_t bytes, const char *text)
{
    to[0] = '\0';
    strncat(to, text, bytes - 1);
}

/* A failure's details follow a newline, but a note is one line. */
static void copy_as_line(char *to, size_t room, const char *from)
{
    size_t used = 0;
    for (; *from != '\0' && used + 2 < room; from++) {
        if (*from == '\n') {
            to[used++] = ';';
        }
        to[used++] = *from == '\n' ? ' ' : *from;
    }
    to[used] = '\0';
}

void notes_add(struct notes *notes, const char *rule, const char *key,
               const char *what)
{
    if (notes->count >= VERDICT_NOTES) {
        return;
    }
    struct note *note = &notes->at[notes->count];
    copy_text(note->rule, sizeof(note->rule), rule);
    copy_text(note->key, sizeof(note->key), key);
    copy_as_line(note->what, sizeof(note->what), what);
    for (uint32_t i = 0; i < notes->count; i++) {
        if (notes_agree(&notes->at[i], note)) {
            return;
        }
    }
    notes->count++;
}

bool notes_agree(const struct note *a, const struct note *b)
{
    return strcmp(a->rule, b->rule) == 0 && strcmp(a->key, b->key) == 0;
}

void notes_text(const struct notes *notes, char *text, size_t bytes)
{
    struct text to = {text, text + bytes};
    text[0] = '\0';
    for (uint32_t i = 0; notes && i < notes->count; i++) {
        const struct note *note = &notes->at[i];
        text_put(&to, "%s%s%s\n", note->rule, note->rule[0] ? ": " : "",
                 note->what);
    }
}
