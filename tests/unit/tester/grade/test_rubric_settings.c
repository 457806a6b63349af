/* test_rubric_settings.c - each setting reaches the hashes, --expand and the
 * warning of a regrade.
 * Layer: tests. The rules are those of docs/rubrics.md, and the notation is
 * that of grade_tables.h. */
#include "tests/support/suites.h"

#include <string.h>

#include "tester/grade/class/new_terms.h"
#include "tester/run/rubric/rubric_settings.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

/* What a change reaches. HASH implies that --expand keeps the change. */
enum { HASH = 1, RUNS = 2, WARNING = 4, ALL = HASH | RUNS | WARNING };

/* The effects are stated here again, so that a wrong trait fails the test. */
static const struct variation {
    const char *name, *value;
    unsigned effects;
    const char *row; /* that it is varied in; by default, one with a test */
} variations[] = {
    {"test", "'$c'", ALL, "'test': '$b', 'name': 'x'"},
    {"races", "['$b', '$c']", ALL, "'races': '$b'"},
    {"search", "20", ALL, "'search': 10"},
    {"steps", "'elect'", ALL, "'search': 10"},
    {"name", "'x'", .effects = ALL},
    {"needs", "'A'", .effects = HASH | WARNING},
    {"gate", "'*'", .effects = HASH | WARNING},
    {"prerequisite", "true", .effects = HASH | WARNING},
    {"total", "7", .effects = HASH | WARNING},
    {"only_races", "true", ALL, "'races': '$b'"},
    {"lab_state_warns", "false", .effects = ALL},
    {"seeds_are_default", "true", 0, "'test': '$b', 'seeds': 2"},
    {"points_are_default", "true", .effects = 0},
    {"title", "'x'", .effects = HASH},
    {"seed", "2", .effects = ALL},
    {"secret", "'known to the staff alone'", .effects = HASH | RUNS},
    {"files", "'raft.c'", .effects = HASH | WARNING},
    {"std", "'c23'", .effects = ALL},
    {"stopped_tests", "3", .effects = HASH | WARNING},
    {"safety_cap", "0.5", .effects = HASH | WARNING},
    {"cap_crashes", "true", .effects = HASH | WARNING},
    {"cap_unfinished", "true", .effects = HASH | WARNING},
    {"excused_tests", "0", .effects = HASH | WARNING},
    {"accepted_traits", "'RAFT_NO_JOINT'", .effects = ALL},
    {"budget_s", "50", .effects = HASH | WARNING},
    {"reference_raft", "false", .effects = HASH | WARNING},
    {"late_days", "2", .effects = HASH | WARNING},
    {"grace_minutes", "5", .effects = HASH | WARNING},
    {"version", "1", .effects = 0},
    {"points", "3", .effects = HASH | WARNING},
    {"seeds", "3", .effects = ALL},
    {"required", "0.5", .effects = HASH | WARNING},
    {"partial_credit", "true", .effects = HASH | WARNING},
    {"visibility", "'hidden'", .effects = HASH | RUNS},
    {"feedback", "'rule'", .effects = HASH | RUNS},
    {"deadline", "'2027-02-01T00:00:00Z'", .effects = HASH | WARNING},
    {"late_penalty", "0.1", .effects = HASH | WARNING},
};

static const struct variation *variation_of(const char *name)
{
    for (size_t i = 0; i < ROWS(variations); i++) {
        if (strcmp(variations[i].name, name) == 0) {
            return &variations[i];
        }
    }
    return NULL;
}

/* Takes over the document. */
static struct terms terms_of(json_t *document)
{
    struct terms terms = {.more_work = 1};
    ck_assert_msg(rubric_add_json(&terms.rubric, "r", NULL, document), "%s",
                  terms.rubric.error);
    json_decref(document);
    return terms;
}

/* A rubric with the variation in one place, or with 0 in none. */
static struct terms varied(const struct variation *variation, unsigned place)
{
    char *parts = text_of("'A': ['$a'], 'B': [{%s}]",
                          variation->row ? variation->row : "'test': '$b'");
    char *member = text_of("'%s': %s", variation->name, variation->value);
    json_t *top = example_document(NULL, parts);
    json_t *part = member_at(top, "parts", 1);

    if (place != 0) {
        json_object_update_new(place == AT_TOP    ? top
                               : place == IN_PART ? part
                                                  : member_at(part, "tests", 0),
                               example_json(member));
    }
    free(member);
    free(parts);
    return terms_of(top);
}

/* Takes over both. */
static bool differ(json_t *a, json_t *b)
{
    bool are_equal = json_equal(a, b);
    json_decref(a);
    json_decref(b);
    return !are_equal;
}

static unsigned effects_between(const struct terms *was, const struct terms *is)
{
    const struct rubric *a = &was->rubric, *b = &is->rubric;
    json_t *kept = rubric_expanded(a);
    json_object_del(kept, "secret");
    char *warning = new_terms_difference(is, kept);

    unsigned effects = warning ? WARNING : 0;
    effects |= differ(rubric_essence(a), rubric_essence(b)) ? HASH : 0;
    effects |= differ(item_run_essence(a, &a->items[1]),
                      item_run_essence(b, &b->items[1]))
                   ? RUNS
                   : 0;
    free(warning);
    json_decref(kept);
    return effects;
}

static void check(const struct variation *variation, unsigned place)
{
    struct terms plain = varied(variation, 0), other = varied(variation, place);
    struct terms expanded = terms_of(rubric_expanded(&other.rubric));

    unsigned effects = effects_between(&plain, &other);
    ck_assert_msg(effects == variation->effects, "%s in place %u: %u",
                  variation->name, place, effects);
    ck_assert_uint_eq(effects_between(&other, &plain), effects);
    ck_assert_msg(effects_between(&other, &expanded) == 0,
                  "--expand loses %s in place %u", variation->name, place);

    rubric_free(&expanded.rubric);
    rubric_free(&other.rubric);
    rubric_free(&plain.rubric);
}

START_TEST(each_setting_has_its_effects_in_each_place)
{
    for (const struct setting *at = rubric_settings; at->name; at++) {
        /* Two are lists of other members, and the third names a file. */
        if (strcmp(at->name, "parts") == 0 || strcmp(at->name, "tests") == 0 ||
            strcmp(at->name, "scenario") == 0) {
            continue;
        }

        const struct variation *variation = variation_of(at->name);
        ck_assert_msg(variation, "no row of this test varies %s", at->name);
        for (unsigned place = AT_TOP; place <= IN_ROW; place *= 2) {
            bool names_part = place == IN_PART && strcmp(at->name, "name") == 0;
            if ((at->places & place) && !names_part) {
                check(variation, place);
            }
        }
    }
}
END_TEST

START_TEST(a_default_that_is_spelled_out_changes_nothing)
{
    for (const struct setting *at = rubric_settings; at->name; at++) {
        json_t *value = setting_default(at, ITEM_TEST);
        double number = json_number_value(value);
        bool is_allowed = value && (at->places & AT_TOP) &&
                          (!json_is_number(value) || number >= at->least);

        json_t *with = example_document(NULL, "'A': ['$a', '$b']");
        json_object_del(with, "seeds");
        struct terms plain = terms_of(json_deep_copy(with));
        if (is_allowed) {
            json_object_set(with, at->name, value);
        }
        struct terms other = terms_of(with);
        ck_assert_msg(effects_between(&plain, &other) == 0, "%s", at->name);

        rubric_free(&other.rubric);
        rubric_free(&plain.rubric);
        json_decref(value);
    }
}
END_TEST

START_TEST(with_a_secret_the_feedback_chooses_the_seeds)
{
    static const char secret[] = "'secret': 'known to the staff alone'";
    struct terms open = terms_of(example_document(secret, "'A': ['$a', '$b']"));
    struct terms closed = terms_of(example_document(
        secret, "'A': ['$a', {'test': '$b', 'feedback': 'rule'}]"));

    ck_assert_uint_eq(effects_between(&open, &closed), ALL);
    rubric_free(&closed.rubric);
    rubric_free(&open.rubric);
}
END_TEST

/* Version 0.8 computed these for a rubric that uses all of its settings. */
START_TEST(the_hashes_of_0_8_still_hold)
{
    json_t *document = example_document(
        "'title': 'x', 'seed': 2, 'secret': 'known to the staff alone',"
        "'files': 'raft.c', 'stopped_tests': 3, 'safety_cap': 0.5,"
        "'cap_crashes': true, 'cap_unfinished': true, 'excused_tests': 1,"
        "'accepted_traits': 'RAFT_NO_JOINT', 'budget_s': 50, 'late_days': 2,"
        "'reference_raft': false, 'grace_minutes': 5, 'late_penalty': 0.1",
        "'A': [{'test': 'TestReElection2A', 'gate': '*', 'required': 0.5,"
        "'deadline': '2027-02-01T00:00:00Z', 'lab_state_warns': false}],"
        "'B': [{'races': 'TestReElection2A', 'only_races': true, 'needs': 'A',"
        "'visibility': 'hidden'}, {'search': 10, 'steps': 'elect'}]");
    struct terms terms = terms_of(document);
    const struct rubric *rubric = &terms.rubric;

    json_t *all = rubric_essence(rubric);
    for (size_t i = 0; i < rubric->count; i++) {
        json_array_append_new(all, item_run_essence(rubric, &rubric->items[i]));
    }
    struct digest hash = digest_of_json(all);
    ck_assert_str_eq(
        hash.hex,
        "69251aa579f261d7204c4775a9ba6538374f17640e57f682d2cbb2122d095aa5");

    json_decref(all);
    rubric_free(&terms.rubric);
}
END_TEST

SUITE(tester_rubric_settings)
{
    Suite *suite = suite_create("tester_rubric_settings");
    TCase *tc = tcase_create("settings");
    tcase_add_test(tc, each_setting_has_its_effects_in_each_place);
    tcase_add_test(tc, a_default_that_is_spelled_out_changes_nothing);
    tcase_add_test(tc, with_a_secret_the_feedback_chooses_the_seeds);
    tcase_add_test(tc, the_hashes_of_0_8_still_hold);
    suite_add_tcase(suite, tc);
    return suite;
}
