/* test_lateness.c - the laws of docs/deadlines.md over drawn terms.
 * Layer: tests. tests/support/term_model.py has the model of whole terms. */
#include "tests/support/suites.h"

#include "base/random.h"
#include "tester/grade/sheet.h"
#include "tester/util/text.h"
#include "tests/support/seeds.h"

enum { PARTS = 4, EACH = 2, ITEMS = PARTS * EACH, TERMS = 2000 };
enum { HOUR_S = 3600, DAY_S = 24 * HOUR_S, START = 1801526340 };

static const char *const parts[PARTS] = {"A", "B", "C", "D"};
static struct item items[ITEMS];
static struct rubric rubric = {.count = EACH, .title = "term"};
static uint64_t seed, draws;

struct upload {
    bool is_missing, is_unsafe;
    time_t time;
    time_t extra; /* its extension */
    bool passes[EACH];
};

struct student {
    struct upload uploads[PARTS];
};

struct grade {
    double sum;
    int days_left;
};

static long below(long bound)
{
    return (long)random_below(random_at(seed, draws++), (uint64_t)bound);
}

static time_t deadline_of(long part)
{
    return items[part * EACH].deadline;
}

/* The second item of each deadline is in a part that needs the first. */
static void draw_rubric(void)
{
    static const double penalties[] = {0.05, 0.1, 0.25, 1};
    double penalty = penalties[below(4)];
    rubric.late_days = (uint64_t)below(6);
    rubric.grace_minutes = (uint64_t)below(2) * 15;
    rubric.safety_cap = below(2) ? 0.9 : 0.5;

    time_t deadline = START;
    for (int i = 0; i < ITEMS; i++) {
        deadline += i % EACH ? 0 : DAY_S + below(300) * HOUR_S;
        items[i] = (struct item){.kind = ITEM_SEARCH,
                                 .part = i % EACH ? "strict" : parts[i / EACH],
                                 .needs = i % EACH ? parts[i / EACH] : NULL,
                                 .seeds = 1,
                                 .required = 1,
                                 .deadline = deadline};
        items[i].points = (double)(1 + below(40));
        items[i].late_penalty = penalty;
        snprintf(items[i].name, sizeof(items[i].name), "test %d", i);
    }
}

static struct student draw_term(void)
{
    draws = 0;
    draw_rubric();

    struct student student = {0};
    for (int k = 0; k < PARTS; k++) {
        struct upload *upload = &student.uploads[k];
        upload->is_missing = below(8) == 0;
        upload->is_unsafe = below(3) == 0;
        upload->time =
            deadline_of(k) + (below(below(3) ? 120 : 500) - 48) * HOUR_S;
        upload->extra = below(4) ? 0 : below(6) * DAY_S;
        for (int i = 0; i < EACH; i++) {
            upload->passes[i] = below(4) > 0;
        }
    }
    return student;
}

/* Adds the deadline's score, and spends its free days. */
static void add_deadline(struct grade *grade, const struct upload *upload,
                         int k)
{
    json_t *standing = json_pack("{s:i}", "late_days", grade->days_left);
    standing_set(standing, "submitted", "", upload->time);
    standing_set(standing, "extra_days", "", upload->extra);

    struct sheet sheet;
    rubric.items = &items[(size_t)k * EACH];
    sheet_init(&sheet, &rubric, standing);
    for (size_t i = 0; i < EACH; i++) {
        struct mark *mark = &sheet.marks[i];
        mark->passed = upload->passes[i];
        mark->failed = !mark->passed;
        mark->capping.unsafe = mark->failed && upload->is_unsafe;
        sheet_settle(&sheet, mark);
    }

    json_t *report = sheet_report(&sheet);
    grade->sum += member_number(report, "score");
    grade->days_left = sheet.late_days_left;
    json_decref(report);
    sheet_free(&sheet);
    json_decref(standing);
}

static struct grade grade_at(const struct student *student, int last)
{
    struct grade grade = {0, (int)rubric.late_days};
    for (int k = 0; k <= last; k++) {
        if (!student->uploads[k].is_missing) {
            add_deadline(&grade, &student->uploads[k], k);
        }
    }
    return grade;
}

static void pass_one_more(struct upload *upload)
{
    upload->passes[below(EACH)] = true;
}

static void upload_earlier(struct upload *upload)
{
    upload->time -= below(200) * HOUR_S;
}

static void extend(struct upload *upload)
{
    upload->extra += (1 + below(5)) * DAY_S;
}

START_TEST(an_improvement_never_lowers_a_sum)
{
    void (*const improvements[])(struct upload *) = {pass_one_more,
                                                     upload_earlier, extend};
    int raised = 0;
    for (seed = 1; seed <= test_seeds(TERMS); seed++) {
        struct student student = draw_term(), better = student;
        int first = (int)below(PARTS);
        improvements[_i](&better.uploads[first]);

        for (int k = first; k < PARTS; k++) {
            double was = grade_at(&student, k).sum;
            double is = grade_at(&better, k).sum;
            ck_assert_msg(is >= was, "seed %d, deadline %d: %g falls to %g",
                          (int)seed, k, was, is);
            raised += is > was;
        }
    }
    ck_assert_int_gt(raised, 0);
}
END_TEST

START_TEST(punctual_uploads_spend_no_free_days)
{
    for (seed = 1; seed <= test_seeds(TERMS); seed++) {
        struct student student = draw_term();
        for (int k = 0; k < PARTS; k++) {
            struct upload *upload = &student.uploads[k];
            upload->time =
                below(3) ? deadline_of(k) + upload->extra - below(3) * DAY_S
                         : STANDING_ON_TIME;
            ck_assert_msg(grade_at(&student, k).days_left ==
                              (int)rubric.late_days,
                          "seed %d, deadline %d", (int)seed, k);
        }
    }
}
END_TEST

SUITE(tester_lateness)
{
    Suite *suite = suite_create("tester_lateness");
    TCase *tc = tcase_create("laws");
    tcase_add_loop_test(tc, an_improvement_never_lowers_a_sum, 0, 3);
    tcase_add_test(tc, punctual_uploads_spend_no_free_days);
    suite_add_tcase(suite, tc);
    return suite;
}
