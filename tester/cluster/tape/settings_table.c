/* settings_table.c - a run's settings as options and as members of JSON.
 * Layer: tester/cluster/tape. See settings_table.h. */
#include "tester/cluster/tape/settings_table.h"

#include <limits.h>
#include <stdcountof.h>
#include <stddef.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/traits.h"
#include "tester/cluster/scenario/format/scenario.h"
#include "tester/util/text.h"

enum setting_type { A_SWITCH, A_POLICY, A_DURATION, A_TRAIT_SET, A_BRANCH };

struct setting {
    enum setting_type type;
    size_t offset, size;
    const char *member; /* stored files have it, so it must not change */
    const char *option;
    const char *opposite; /* of a switch that is sometimes on by default */
};

#define AT(name)                                                               \
    offsetof(struct run_settings, name),                                       \
        sizeof(((struct run_settings *)0)->name)

static const struct setting table[] = {
    {A_POLICY, AT(policy), "policy_name", "--policy", NULL},
    {A_BRANCH, AT(branch), "branch", "--branch", NULL},
    {A_SWITCH, AT(race), "race", "--race", NULL},
    {A_SWITCH, AT(every_access), "every_access", "--every-access", NULL},
    {A_SWITCH, AT(state_warns), "state_warns", "--lab-state=warn",
     "--lab-state=fail"},
    {A_TRAIT_SET, AT(ignored_traits), "ignored_traits", "--traits", NULL},
    {A_SWITCH, AT(requires_optional), "requires_optional", "--require-optional",
     NULL},
    {A_SWITCH, AT(small_storms), "small_storms", "--small-storms", NULL},
    {A_SWITCH, AT(by_kind), "by_kind", "--by-kind", NULL},
    {A_DURATION, AT(time_limit_s), "time_limit_s", "--time-limit", NULL},
};
enum { ROWS = countof(table) };

static_assert(
    (int)POLICY_WORDS == (int)SIM_POLICIES,
    "each policy has a word in tester/cluster/scenario/format/table.c");

const char *policy_text(enum sim_policy policy)
{
    return policy_words[policy];
}

bool policy_named(const char *text, enum sim_policy *policy)
{
    for (size_t i = 0; i < SIM_POLICIES; i++) {
        if (strcmp(text, policy_words[i]) == 0) {
            *policy = (enum sim_policy)i;
            return true;
        }
    }
    return false;
}

union setting_value {
    bool is_on;
    enum sim_policy policy;
    int seconds;
    unsigned traits;
    const char *branch;
};

static union setting_value get(const struct setting *row,
                               struct run_settings settings)
{
    union setting_value value = {.branch = NULL};
    memcpy(&value, (const char *)&settings + row->offset, row->size);
    if (row->type == A_BRANCH && value.branch && value.branch[0] == '\0') {
        value.branch = NULL;
    }
    return value;
}

static void set(const struct setting *row, struct run_settings *settings,
                union setting_value value)
{
    memcpy((char *)settings + row->offset, &value, row->size);
}

static bool differs(const struct setting *row, struct run_settings a,
                    struct run_settings b)
{
    union setting_value of_a = get(row, a), of_b = get(row, b);
    return memcmp(&of_a, &of_b, row->size) != 0;
}

void settings_override(struct run_settings *settings, struct run_settings typed)
{
    for (const struct setting *row = table; row < table + ROWS; row++) {
        if (differs(row, typed, (struct run_settings){0})) {
            set(row, settings, get(row, typed));
        }
    }
}

struct run_settings settings_needed(struct run_settings settings,
                                    const char *rule)
{
    settings.requires_optional &= strcmp(rule, MISSING_FUNCTION_RULE) == 0 ||
                                  strcmp(rule, MEMBERS_PROGRESS_RULE) == 0;
    settings.small_storms &= strcmp(rule, STORM_RULE) == 0;
    return settings;
}

/* ---- Options -------------------------------------------------------------*/

static void add_option(char **text, const struct setting *row,
                       union setting_value value, char joiner)
{
    bool is_off = row->type == A_SWITCH && !value.is_on;
    LAB_ASSERT(!is_off || row->opposite);
    text_add(text, " %s", is_off ? row->opposite : row->option);

    switch (row->type) {
    case A_SWITCH:
        break;
    case A_POLICY:
        text_add(text, "%c%s", joiner, policy_text(value.policy));
        break;
    case A_DURATION:
        text_add(text, "%c%d", joiner, value.seconds);
        break;
    case A_TRAIT_SET: /* the option names the traits that count */
        text_add(text, "%c%s", joiner,
                 traits_text(TRAITS_EXCUSING & ~value.traits).text);
        break;
    case A_BRANCH:
        text_add(text, "%c%s", joiner, value.branch);
        break;
    }
}

char *settings_options(struct run_settings wanted, struct run_settings usual,
                       char joiner)
{
    LAB_ASSERT(!usual.branch && usual.time_limit_s == 0);
    if (wanted.every_access) { /* its option implies --race */
        usual.race = wanted.race;
    }

    char *text = lab_xstrdup("");
    for (const struct setting *row = table; row < table + ROWS; row++) {
        if (differs(row, wanted, usual)) {
            add_option(&text, row, get(row, wanted), joiner);
        }
    }
    return text;
}

/* ---- JSON ----------------------------------------------------------------*/

/* NULL: the member is left out. */
static json_t *value_json(enum setting_type type, union setting_value value)
{
    switch (type) {
    case A_SWITCH:
        return json_boolean(value.is_on);
    case A_POLICY:
        return json_string(policy_text(value.policy));
    case A_DURATION:
        return json_integer(value.seconds);
    case A_TRAIT_SET:
        return json_integer(value.traits);
    case A_BRANCH:
        return value.branch ? json_string(value.branch) : NULL;
    }
    return NULL;
}

json_t *settings_json(struct run_settings settings)
{
    json_t *object = json_object();
    for (const struct setting *row = table; row < table + ROWS; row++) {
        json_object_set_new(object, row->member,
                            value_json(row->type, get(row, settings)));
    }
    return object;
}

static bool is_up_to(const json_t *number, json_int_t most)
{
    return json_is_integer(number) && json_integer_value(number) >= 0 &&
           json_integer_value(number) <= most;
}

static bool read_value(enum setting_type type, const json_t *json,
                       union setting_value *value)
{
    const char *text = json_string_value(json);

    switch (type) {
    case A_SWITCH:
        value->is_on = json_is_true(json);
        return json_is_boolean(json);
    case A_POLICY:
        return text && policy_named(text, &value->policy);
    case A_DURATION:
        value->seconds = (int)json_integer_value(json);
        return is_up_to(json, INT_MAX);
    case A_TRAIT_SET:
        value->traits = (unsigned)json_integer_value(json);
        return is_up_to(json, TRAITS_KNOWN);
    case A_BRANCH:
        value->branch = text;
        return text && text[strspn(text, "0123456789.")] == '\0';
    }
    return false;
}

bool settings_read(const json_t *object, struct run_settings *settings)
{
    for (const struct setting *row = table; row < table + ROWS; row++) {
        const json_t *member = json_object_get(object, row->member);
        if (!member) {
            continue;
        }

        union setting_value value;
        if (!read_value(row->type, member, &value)) {
            return false;
        }
        set(row, settings, value);
    }
    return true;
}
