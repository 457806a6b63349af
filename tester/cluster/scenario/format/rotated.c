/* rotated.c - a built-in scenario as one seed plays it.
 * Layer: tester/cluster/scenario/format. See rotated.h. */
#include "tester/cluster/scenario/format/rotated.h"

#include <ctype.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/rotation.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/util/text.h"

/* The copies that were made so far. Built-in scenarios are never freed. */
static struct copy {
    const struct scenario *of;
    int rotation;
    struct scenario scenario;
    struct copy *next;
} *copies;

static bool follows(const char *text, size_t at, const char *words)
{
    size_t length = strlen(words);
    return at >= length && memcmp(text + at - length, words, length) == 0;
}

/* As in "server 1" and "servers 0 and 2". */
static bool names_server(const char *text, size_t at)
{
    return isdigit((unsigned char)text[at]) &&
           (follows(text, at, "server ") || follows(text, at, "servers ") ||
            follows(text, at, " and "));
}

static char *rotated_text(const struct lab_test *test, uint64_t seed,
                          const char *text)
{
    char *copy = text ? lab_xstrdup(text) : NULL;
    for (size_t at = 0; copy && copy[at] != '\0'; at++) {
        if (names_server(text, at)) {
            copy[at] = (char)('0' + rotated_server(test, seed, text[at] - '0'));
        }
    }
    return copy;
}

static struct scenario_step rotated_step(const struct lab_test *test,
                                         uint64_t seed,
                                         struct scenario_step step)
{
    for (const struct key *key = step_table[step.kind].keys; key->name; key++) {
        void *field = (char *)&step + key->offset;
        if (key->type == KEY_SERVER || key->type == KEY_LEADER) {
            int *server = field;
            *server = rotated_server(test, seed, *server);
        } else if (key->type == KEY_SERVERS || key->type == KEY_SET ||
                   key->type == KEY_MEMBERS) {
            uint32_t *servers = field;
            *servers = rotated_servers(test, seed, *servers);
        }
    }

    step.note = rotated_text(test, seed, step.note);
    return step;
}

static struct scenario rotated_scenario(const struct lab_test *test,
                                        uint64_t seed)
{
    struct scenario is = *test->scenario;
    LAB_ASSERT(is.form == SCENARIO_STEERED);
    is.title = rotated_text(test, seed, is.title);
    is.voters = rotated_servers(test, seed, is.voters);

    is.steps = lab_xcalloc(is.count, sizeof(*is.steps));
    for (size_t i = 0; i < is.count; i++) {
        is.steps[i] = rotated_step(test, seed, test->scenario->steps[i]);
    }
    return is;
}

const struct scenario *scenario_at(const struct lab_test *test, uint64_t seed)
{
    if (!test->scenario || test->like || rotation_at(test, seed) == 0) {
        return test->scenario;
    }

    int rotation = rotation_at(test, seed);
    struct copy *copy = copies;
    while (copy && (copy->of != test->scenario || copy->rotation != rotation)) {
        copy = copy->next;
    }

    if (!copy) {
        copy = lab_xmalloc(sizeof(*copy));
        *copy = (struct copy){test->scenario, rotation,
                              rotated_scenario(test, seed), copies};
        copies = copy;
    }
    return &copy->scenario;
}

char *title_for_any_seed(const char *title)
{
    for (size_t at = 0; title[at] != '\0'; at++) {
        if (names_server(title, at)) {
            LAB_ASSERT(follows(title, at, "server "));
            return text_of("%.*sone server%s", (int)(at - strlen("server ")),
                           title, title + at + 1);
        }
    }
    return lab_xstrdup(title);
}
