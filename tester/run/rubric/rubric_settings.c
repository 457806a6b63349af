/* rubric_settings.c - every member that a rubric's file may have.
 * Layer: tester/run/rubric. See rubric_settings.h and docs/rubrics.md. */
#include "tester/run/rubric/rubric_settings.h"

#include <stddef.h>
#include <string.h>

#include "base/assert.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

#define FIELD(type, field)                                                     \
    .offset = offsetof(type, field), .size = sizeof(((type *)NULL)->field)
#define OF_ITEM(field)   FIELD(struct item, field)
#define OF_RUBRIC(field) .of_rubric = true, FIELD(struct rubric, field)
#define RANGE(from, to)  .least = (from), .most = (to)

enum { ANYWHERE = AT_TOP | IN_PART | IN_ROW };

/* Messages list the names in this order. */
const struct setting rubric_settings[] = {
    /* What a row selects */
    {"test", IN_ROW, .type = SETTING_SPECIAL},
    {"scenario", IN_ROW, .traits = NOT_KEPT},
    {"races", IN_ROW, .type = SETTING_SPECIAL},
    {"search", IN_ROW, .type = SETTING_SPECIAL},
    {"steps", IN_ROW, SETTING_TEXT, OF_ITEM(steps), .traits = HASHED_IN_PLACE,
     .kinds = 1 << ITEM_SEARCH, .belongs_to = "a search"},

    /* Parts and rows */
    {"name", IN_PART | IN_ROW, .traits = KEEPS_SCORE},
    {"tests", IN_PART, .traits = KEEPS_SCORE},
    {"needs", IN_PART | IN_ROW, SETTING_TEXT, OF_ITEM(needs),
     .traits = HASHED_IN_PLACE | KEEPS_RUNS},
    {"gate", IN_ROW, OF_ITEM(gate), .traits = KEEPS_RUNS},
    {"prerequisite", IN_ROW, SETTING_FLAG, OF_ITEM(prerequisite),
     .traits = KEEPS_RUNS},
    {"total", IN_PART | IN_ROW, .type = SETTING_SPECIAL},
    {"only_races", IN_ROW, SETTING_FLAG, OF_ITEM(only_races),
     .traits = HASHED_IN_PLACE, .kinds = 1 << ITEM_RACES,
     .belongs_to = "a row with races"},
    /* A scenario that search or shrink wrote may end where a report fails. */
    {"lab_state_warns", IN_ROW, SETTING_FLAG, OF_ITEM(state_warns),
     .otherwise = true, .traits = HASHED_IN_PLACE | OPPOSITE_FOR_SCENARIOS},
    {"seeds_are_default", IN_ROW, .traits = KEEPS_SCORE},
    {"points_are_default", IN_ROW, .traits = KEEPS_SCORE},

    /* The whole rubric */
    {"title", AT_TOP, SETTING_TEXT, OF_RUBRIC(title),
     .otherwise_text = "raftlab", .traits = HASHED_IN_PLACE | KEEPS_SCORE},
    {"parts", AT_TOP, .traits = KEEPS_SCORE}, /* its rows count one by one */
    {"seed", AT_TOP, SETTING_WHOLE, OF_RUBRIC(seed), RANGE(0, 1e15),
     .otherwise = 1, .traits = HASHED_IN_PLACE},
    {"secret", AT_TOP, SETTING_TEXT, OF_RUBRIC(secret),
     .traits = HASHED_IN_PLACE | NOT_KEPT},
    {"files", AT_TOP, .type = SETTING_SPECIAL},
    {"std", AT_TOP, SETTING_WORD, OF_RUBRIC(dialect), .words = dialect_words,
     .otherwise = DIALECT_UNRECORDED, .traits = NEEDS_BUILD},
    {"stopped_tests", AT_TOP, SETTING_WHOLE, OF_RUBRIC(stopped_tests),
     RANGE(1, 100000), .otherwise = 10, .traits = HASHED_IN_PLACE},
    {"safety_cap", AT_TOP, SETTING_NUMBER, OF_RUBRIC(safety_cap), RANGE(0, 1),
     .otherwise = 1, .traits = HASHED_IN_PLACE},
    {"cap_crashes", AT_TOP, SETTING_FLAG, OF_RUBRIC(cap_crashes),
     .traits = HASHED_IN_PLACE},
    {"cap_unfinished", AT_TOP, SETTING_FLAG, OF_RUBRIC(cap_unfinished),
     .traits = HASHED_IN_PLACE},
    {"excused_tests", AT_TOP, SETTING_WHOLE, OF_ITEM(excused_tests),
     RANGE(0, 100000), .otherwise = -1 /* EXCUSE_ALL */,
     .traits = HASHED_IN_PLACE},
    {"accepted_traits", AT_TOP, .type = SETTING_SPECIAL},
    {"budget_s", AT_TOP, SETTING_WHOLE, OF_ITEM(budget_s), RANGE(1, 1e9),
     .traits = HASHED_IN_PLACE},
    {"reference_raft", AT_TOP, SETTING_FLAG, OF_RUBRIC(reference_raft),
     .otherwise = true, .traits = HASHED_IN_PLACE},
    {"late_days", AT_TOP, SETTING_WHOLE, OF_RUBRIC(late_days), RANGE(0, 365),
     .traits = HASHED_IN_PLACE},
    {"grace_minutes", AT_TOP, SETTING_WHOLE, OF_RUBRIC(grace_minutes),
     RANGE(0, 1440), .traits = HASHED_IN_PLACE},
    {"version", AT_TOP, .traits = KEEPS_SCORE},

    /* What is passed down to the items */
    {"points", ANYWHERE, SETTING_NUMBER, OF_ITEM(points), RANGE(0, 1000),
     .otherwise = ITEM_OWN_POINTS,
     .traits = HASHED_IN_PLACE | KEEPS_RUNS | ALWAYS_EXPANDED},
    {"seeds", ANYWHERE, SETTING_WHOLE, OF_ITEM(seeds), RANGE(1, 100000),
     .otherwise = 20, .traits = HASHED_IN_PLACE},
    {"required", ANYWHERE, SETTING_NUMBER, OF_ITEM(required), RANGE(0.01, 1),
     .otherwise = 1, .traits = HASHED_IN_PLACE | KEEPS_RUNS | ALWAYS_EXPANDED},
    /* One race, or one schedule of a search, is the whole finding. */
    {"partial_credit", ANYWHERE, SETTING_FLAG, OF_ITEM(partial_credit),
     .traits = KEEPS_RUNS, .kinds = 1 << ITEM_TEST | 1 << ITEM_SCENARIO,
     .belongs_to = "a row with a test or a scenario"},
    {"visibility", ANYWHERE, SETTING_WORD, OF_ITEM(visibility),
     .words = visibility_words, .otherwise = VISIBLE,
     .traits = HASHED_IN_PLACE | KEEPS_RUNS | KEEPS_SCORE | ALWAYS_EXPANDED},
    {"feedback", ANYWHERE, SETTING_WORD, OF_ITEM(feedback),
     .words = feedback_words, .otherwise = FEEDBACK_PICTURE,
     .traits = HASHED_IN_PLACE | KEEPS_SCORE | ALWAYS_EXPANDED},
    {"deadline", ANYWHERE, SETTING_TIME, OF_ITEM(deadline),
     .traits = HASHED_IN_PLACE | KEEPS_RUNS},
    {"late_penalty", ANYWHERE, SETTING_NUMBER, OF_ITEM(late_penalty),
     RANGE(0, 1), .otherwise = 1,
     .traits = HASHED_IN_PLACE | KEEPS_RUNS | ALWAYS_EXPANDED},
    {.name = NULL},
};

char *setting_names(enum setting_place place)
{
    char *names = NULL;
    for (const struct setting *at = rubric_settings; at->name; at++) {
        if (at->places & place) {
            text_add(&names, "%s%s", names ? " " : "", at->name);
        }
    }
    return names;
}

const struct setting *setting_named(const char *name, enum setting_place place)
{
    for (const struct setting *at = rubric_settings; at->name; at++) {
        if ((at->places & place) && strcmp(at->name, name) == 0) {
            return at;
        }
    }
    return NULL;
}

void *setting_field(const struct setting *setting, const struct rubric *rubric,
                    const struct item *item)
{
    char *owner = setting->of_rubric ? (char *)rubric : (char *)item;
    LAB_ASSERT(owner);
    return owner + setting->offset;
}

void setting_store(const struct setting *setting, void *field, double number)
{
    switch (setting->type) {
    case SETTING_FLAG:
        *(bool *)field = number != 0;
        break;
    case SETTING_NUMBER:
        *(double *)field = number;
        break;
    case SETTING_WHOLE:
        *(uint64_t *)field = (uint64_t)(int64_t)number;
        break;
    case SETTING_WORD:
        LAB_ASSERT(setting->size == sizeof(unsigned));
        *(unsigned *)field = (unsigned)number;
        break;
    default:
        LAB_ASSERT(!"a setting that is no number");
    }
}

void setting_reset(const struct setting *setting, void *field,
                   enum item_kind kind)
{
    if (setting->type == SETTING_TEXT) {
        *(const char **)field = setting->otherwise_text;
    } else if (setting->type == SETTING_TIME) {
        *(time_t *)field = 0;
    } else if ((setting->traits & OPPOSITE_FOR_SCENARIOS) &&
               kind == ITEM_SCENARIO) {
        setting_store(setting, field, setting->otherwise == 0);
    } else if (setting->type != SETTING_SPECIAL) {
        setting_store(setting, field, setting->otherwise);
    }
}

json_t *setting_value(const struct setting *setting, const void *field)
{
    switch (setting->type) {
    case SETTING_FLAG:
        return json_boolean(*(const bool *)field);
    case SETTING_NUMBER:
        return json_real(*(const double *)field);
    case SETTING_WHOLE:
        return json_integer((json_int_t) * (const uint64_t *)field);
    case SETTING_WORD:
        return json_string(setting->words[*(const unsigned *)field]);
    case SETTING_TEXT: {
        const char *text = *(const char *const *)field;
        return text ? json_string(text) : NULL;
    }
    case SETTING_TIME: {
        time_t time = *(const time_t *)field;
        return time != 0 ? json_string(timestamp_text(time)) : NULL;
    }
    default:
        return NULL;
    }
}

json_t *setting_default(const struct setting *setting, enum item_kind kind)
{
    struct rubric rubric = {.count = 0};
    struct item item = {.kind = kind};
    void *field = setting_field(setting, &rubric, &item);
    setting_reset(setting, field, kind);
    return setting_value(setting, field);
}

bool setting_is_default(const struct setting *setting, const json_t *value,
                        enum item_kind kind)
{
    json_auto_t *usual = setting_default(setting, kind);
    return !value || json_equal(value, usual) ||
           (json_is_number(value) && json_is_number(usual) &&
            json_number_value(value) == json_number_value(usual));
}
