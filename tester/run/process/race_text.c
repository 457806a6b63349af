/* race_text.c - puts source lines into the sentence about a data race.
 * Layer: tester/run/process. See race_text.h. */
#include "tester/run/process/race_text.h"

#include <string.h>

#include "base/text.h"
#include "tester/util/clean_text.h"

static void name_lines(struct verdict *verdict)
{
    const struct sim_site *access = verdict->run.sites;
    const struct code_site *site = verdict->sites.at;
    if (verdict->sites.count < 2 || !site[0].first[0] || !site[1].first[0]) {
        return;
    }

    const char *advice = verdict->run.what + strcspn(verdict->run.what, "\n");
    struct text what = {verdict->what, verdict->what + sizeof(verdict->what)};
    text_put(&what, SIM_RACE_SENTENCE "%s", access[0].thread, access[0].does,
             site[0].first, access[1].thread, access[1].does, site[1].first,
             advice);
}

/* After the test a race only warns, but its note should have lines, too. */
static void name_lines_in_note(struct verdict *verdict)
{
    const struct code_site *site = verdict->sites.at;
    for (uint32_t i = 0; i < verdict->noted.count; i++) {
        struct note *note = &verdict->noted.at[i];
        struct text what = {note->what, note->what + sizeof(note->what)};
        if (strcmp(note->rule, "data race") == 0 && verdict->sites.count >= 2 &&
            site[0].first[0] && site[1].first[0]) {
            text_put(&what, "%s in %s; and %s in %s", site[0].deed,
                     site[0].first, site[1].deed, site[1].first);
            clean_line(note->what, sizeof(note->what));
        }
    }
}

void race_text_add_lines(struct verdict *verdict)
{
    if (verdict->kind == VERDICT_RACE) {
        name_lines(verdict);
    } else if (verdict->run.end == SIM_RACE) {
        name_lines_in_note(verdict);
    }
}
