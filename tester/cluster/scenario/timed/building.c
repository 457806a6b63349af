/* building.c - a timed scenario while the fault options of "run" are read.
 * Layer: tester/cluster/scenario/timed. See building.h. */
#include "tester/cluster/scenario/timed/building.h"

#include "sim/sim.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

bool building_refuse(const struct building *b, const char *format, ...)
{
    char what[SCENARIO_ERROR_BYTES / 2];
    FORMAT_INTO(what, format);
    snprintf(b->error, SCENARIO_ERROR_BYTES, "%s '%.80s': %s", b->source.option,
             b->source.value, what);
    return false;
}

void building_begin_option(struct building *b, const char *option,
                           const char *value)
{
    b->source = (struct source){option, value};
    text_add(&b->scenario->title, " %s %.80s", option, value);
}

bool building_is_parsed(const struct building *b, const char *wrong)
{
    return !wrong || building_refuse(b, "%s", wrong);
}

bool building_read_time(struct building *b, const char *text, int most_ms,
                        int *ms)
{
    struct time_range time;
    if (!building_is_parsed(b, parse_times(text, &time))) {
        return false;
    }
    if (time.has_end || time.last_ms == 0 || time.last_ms > most_ms) {
        return building_refuse(b, "%.20s must be one time from 1ms to %gs",
                               text, most_ms / 1000.0);
    }

    *ms = (int)time.last_ms;
    return true;
}

/* ---- Steps ---------------------------------------------------------------*/

/* Of steps with one time, crashes come last, so that the others still find the
 * leader. Those by number might strike it too, and so are the very last. */
static int rank(const struct scenario_step *step)
{
    if (step->kind != DO_OUTAGE) {
        return step->kind == DO_DEMAND ? ALIASES_END + 1 : 0;
    }
    return step->server >= ALIAS_FOLLOWER ? step->server : ALIASES_END;
}

static bool is_after(const struct scenario_step *a,
                     const struct scenario_step *b)
{
    return a->at_ns != b->at_ns ? a->at_ns > b->at_ns : rank(a) > rank(b);
}

void building_add_step(struct building *b, int64_t ms,
                       struct scenario_step step)
{
    struct scenario *scenario = b->scenario;
    step.at_ns = ms > 0 ? ms * (int64_t)SIM_MS : 1; /* 0 would mean untimed */

    struct scenario_step *at = APPEND_TO(scenario->steps, scenario->count);
    for (; at > scenario->steps && is_after(at - 1, &step); at--) {
        at[0] = at[-1];
    }
    *at = step;
}

void building_add_fault(struct building *b, struct scenario_step step)
{
    step.for_ms = (int)(b->when.last_ms - b->when.first_ms);
    building_add_step(b, b->when.first_ms, step);
}
