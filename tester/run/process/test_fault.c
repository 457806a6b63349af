/* test_fault.c - finds the line at which a course's test broke down.
 * Layer: tester/run/process. See test_fault.h. */
#include "tester/run/process/test_fault.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/process/caged_symbolizer.h"
#include "tester/util/text.h"

/* tools/kit/own_units.sh compiles by paths within the course's folder. */
static bool is_of_course(const struct code_place *place)
{
    return place->line > 0 && (strncmp(place->file, "tests/", 6) == 0 ||
                               strncmp(place->file, "labs/", 5) == 0);
}

static bool take_innermost(struct symbolizer *program, struct verdict *verdict)
{
    const struct sim_stack *last = &verdict->run.stacks[0];
    bool is_known =
        verdict->run.stack_count > 0 && last->is_last && last->server < 0;
    for (uint32_t i = 0; is_known && i < last->frame_count; i++) {
        struct code_place found[INLINED_MAX];
        size_t count = symbolizer_find(program, last->frames[i].offset, found,
                                       INLINED_MAX);
        for (size_t k = 0; k < count; k++) {
            if (is_of_course(&found[k])) {
                snprintf(verdict->file, sizeof(verdict->file), "%.*s",
                         (int)sizeof(found[k].file), found[k].file);
                verdict->line = found[k].line;
                return true;
            }
        }
    }
    return false;
}

void test_fault_locate(struct symbolizer *program, struct verdict *verdict)
{
    bool is_exact = take_innermost(program, verdict) || verdict->misused_step;
    OWNED char *place = text_of("%s:%d: ", verdict->file, verdict->line);
    OWNED char *what =
        text_of("%s%s%s", is_exact ? "" : "after ", place, verdict->what);
    /* lint: sentence it only spots that an assertion has named the place */
    if (!text_begins_with(verdict->what, place)) {
        snprintf(verdict->what, sizeof(verdict->what), "%s", what);
    }
}
