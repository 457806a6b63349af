/* precedence.c - which of several tests that fail alike a student is shown.
 * Layer: tester/grade. See precedence.h. */
#include "tester/grade/precedence.h"

#include <string.h>

#include "tester/grade/losses.h"
#include "tester/labs/registry.h"
#include "tester/run/rubric/course.h"
#include "tester/run/rubric/description.h"
#include "tester/util/text.h"

/* The items that no task has reached yet, in the order of the registry, in
 * which a task runs them. */
struct waiting {
    const struct rubric *rubric;
    struct item **items; /* NULL once it has its number */
    size_t count, numbered;
};

static struct waiting waiting_in(struct rubric *rubric)
{
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    struct waiting waiting = {
        .rubric = rubric,
        .items = lab_xcalloc(count + 1, sizeof(struct item *))};

    for (size_t i = 0; i < count; i++) {
        const struct item *item = rubric_find(rubric, tests[i]);
        if (item) {
            waiting.items[waiting.count++] =
                &rubric->items[item - rubric->items];
        }
    }
    return waiting;
}

static bool has_test(const struct rubric *rubric, const json_t *task,
                     const struct lab_test *test)
{
    const char *word;
    for (size_t i = 0; (word = description_word(task, "tests", i)); i++) {
        if (rubric_selects(rubric, false, word, NULL, test)) {
            return true;
        }
    }
    return false;
}

static void number_tasks(const json_t *lab, void *context)
{
    struct waiting *waiting = context;
    const json_t *task;
    for (size_t k = 0; (task = member_at(lab, "steps", k)); k++) {
        for (size_t i = 0; i < waiting->count; i++) {
            struct item *item = waiting->items[i];
            if (item && has_test(waiting->rubric, task, item->tests[0])) {
                item->next_order = ++waiting->numbered;
                waiting->items[i] = NULL;
            }
        }
    }
}

static void mark_basic(const json_t *lab, void *context)
{
    struct rubric *rubric = context;
    for (size_t i = 0; i < rubric->count; i++) {
        struct item *item = &rubric->items[i];
        item->is_basic |= description_has(lab, "parts", item->part);
    }
}

/* Call the function for the lab that the options name, or for all shipped ones.
 */
static void for_labs(const struct options *options,
                     void (*visit)(const json_t *lab, void *), void *context)
{
    struct course course = {.folder = NULL};
    const char *name = options->grade.lab;
    if (options->grade.course) {
        name = course_open(&course, options->grade.course)
                   ? course_lab(&course, name)
                   : NULL;
    }

    json_auto_t *lab = name ? course_description(&course, name) : NULL;
    if (lab) {
        visit(lab, context);
    }
    for (size_t i = 0; !lab && shipped_lab_at(i); i++) {
        visit(shipped_lab_at(i), context);
    }

    course_free(&course);
}

void precedence_mark_basic(struct rubric *rubric, const struct options *options)
{
    for_labs(options, mark_basic, rubric);
}

void precedence_assign(struct rubric *rubric, const struct options *options)
{
    struct waiting waiting = waiting_in(rubric);
    for_labs(options, number_tasks, &waiting);
    free(waiting.items);
}

bool precedence_prefers(const json_t *row, const json_t *other)
{
    double own = member_number(row, "next_order");
    double others = member_number(other, "next_order");
    if (own != others) {
        return own > 0 && (others == 0 || own < others);
    }
    return member_flag(row, "gate") && !member_flag(other, "gate");
}

const json_t *precedence_representative(const json_t *rows, const json_t *row)
{
    const char *cause = losses_subject(json_object_get(row, "failure"));
    const json_t *best = NULL;

    for (size_t i = 0; cause[0] != '\0' && i < json_array_size(rows); i++) {
        const json_t *other = json_array_get(rows, i);
        if (strcmp(losses_subject(json_object_get(other, "failure")), cause) ==
                0 &&
            (!best || precedence_prefers(other, best))) {
            best = other;
        }
    }
    return best ? best : row;
}
