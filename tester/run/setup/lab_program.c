/* lab_program.c - finds the program that has the tests of a command's lab.
 * Layer: tester/run/setup. See lab_program.h. */
#include "tester/run/setup/lab_program.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/cluster/harness/own.h"
#include "tester/labs/registry.h"
#include "tester/run/rubric/course.h"
#include "tester/run/rubric/description.h"
#include "tester/util/append.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/first_build.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

#define PREFIX       "raftlab-"
#define QUESTION     "--knows"
#define OWN_QUESTION "--owns"

/* tools/kit/own.sh and kit.sh define it, in each program that they link. */
[[gnu::weak]] extern const bool is_linked_for_course;

static struct word_list command_line;
static bool (*is_known)(const char *word);
static const char *course_folder;

void lab_program_choose(void)
{
    OWNED char *path = realpath("/proc/self/exe", NULL);
    const char *name = path ? strrchr(path, '/') + 1 : "";
    if (!&is_linked_for_course && text_begins_with(name, PREFIX)) {
        own_choose_lab(name + strlen(PREFIX));
    }
}

void lab_program_begin(int argc, char **argv, bool (*knows)(const char *word))
{
    is_known = knows;
    if (argc >= 2 && strcmp(argv[1], QUESTION) == 0) {
        int known = 2;
        while (known < argc && is_known(argv[known])) {
            known++;
        }
        exit(known == argc ? STATUS_PASSED : STATUS_FAILED);
    }
    if (argc == 3 && strcmp(argv[1], OWN_QUESTION) == 0) {
        const struct lab_test *test = lab_test_find(argv[2]);
        bool owns = (test && test->own) || lab_part_is_own(argv[2], NULL) ||
                    own_has_rule(argv[2]);
        exit(owns ? STATUS_PASSED : STATUS_FAILED);
    }
    for (int i = 0; i < argc; i++) {
        words_add(&command_line, argv[i]);
    }
}

/* ---- Starting a program ---------------------------------------------------*/

/* In these, a course without a folder is none, and the lab NULL stands for all
 * labs of the course. */

static bool must_link(const struct course *course, const char *lab)
{
    return !lab                ? course->own_tests || course->own_labs
           : lab_built_in(lab) ? course->own_tests != NULL
                               : course_has_folder(course, lab);
}

static bool has_program(const struct course *course, const char *lab)
{
    bool has = must_link(course, lab) ||
               (lab && shipped_lab(lab) && !lab_built_in(lab));
    if (has) {
        first_build_finish();
    }
    return has;
}

[[noreturn]] static void execute(const struct course *course, const char *lab,
                                 struct word_list arguments)
{
    struct word_list words = {NULL, 0};
    const char *path;
    if (must_link(course, lab)) {
        const char *labs = !lab                ? course->own_labs
                           : lab_built_in(lab) ? ""
                                               : lab;
        path = text_of("%s/tools/kit/in_course.sh", program_root());
        words_add(&words, path);
        words_add(&words, program_directory());
        words_add(&words, course->folder);
        words_add(&words, dialect_words[dialect_recorded(course->top)]);
        words_add(&words, course->own_tests ? course->own_tests : "");
        words_add(&words, labs ? labs : "");
        words_add(&words, lab && !lab_built_in(lab) ? "alone" : "together");
    } else {
        path = text_of("%s/" PREFIX "%s", program_directory(), lab);
    }
    for (int i = 0; i < arguments.count; i++) {
        words_add(&words, arguments.at[i]);
    }
    execv(path, (char *const *)words.at);
    complain("cannot run %s: %s; run make in the checkout, or install raftlab "
             "again",
             path, strerror(errno));
    _exit(STATUS_USAGE);
}

/* A lab that does not compile knows nothing, and says nothing. */
static bool answers(const struct course *course, const char *lab,
                    struct word_list question)
{
    int status;
    pid_t child = has_program(course, lab) ? fork() : -1;
    if (child == 0) {
        if (dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDERR_FILENO) < 0) {
            _exit(STATUS_USAGE);
        }
        execute(course, lab, question);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

/* ---- Which lab ------------------------------------------------------------*/

/* The labs that a word may belong to. Raft stands for all that are built in,
 * whose program has the course's tests. */
static struct word_list candidates(const struct course *course)
{
    struct word_list labs = {NULL, 0};
    words_add(&labs, "raft");
    for (size_t i = 0; !course->folder && shipped_lab_at(i); i++) {
        words_add(&labs, member_text(shipped_lab_at(i), "name"));
    }
    for (void *at = json_object_iter(course->labs); at;
         at = json_object_iter_next(course->labs, at)) {
        if (!lab_built_in(json_object_iter_key(at))) {
            words_add(&labs, json_object_iter_key(at));
        }
    }
    return labs;
}

/* `folder` is that of a course, or the one with the shipped labs. */
static bool tests_mention(const char *folder, const char *lab, const char *word)
{
    struct listing tests = listing_of(text_of("%s/labs/%s/tests", folder, lab));
    bool does = false;
    for (int i = 0; i < tests.count; i++) {
        OWNED char *path =
            text_of("%s/%s", tests.path, tests.entries[i]->d_name);
        does |= file_mentions(path, word);
    }
    listing_free(&tests);
    return does;
}

/* Asking a shipped lab finishes a checkout's first build, which a mistyped name
 * must not cost. Each name that a lab knows, except its own, is in its tests.
 */
static bool is_worth_asking(const struct course *course, const char *lab,
                            struct word_list question)
{
    if (must_link(course, lab) || !first_build_is_unfinished()) {
        return true;
    }

    OWNED char *root = program_root(), *shipped = text_of("%s/course", root);
    for (int i = 2; i < question.count; i++) {
        const char *word = question.at[i];
        if (!strpbrk(word, "*?[") && strcmp(word, lab) != 0 &&
            !tests_mention(shipped, lab, word)) {
            return false;
        }
    }
    return true;
}

/* The first lab that knows all words of the question, or NULL. */
static const char *ask_labs(const struct course *course,
                            struct word_list question)
{
    struct word_list labs = candidates(course);
    const char *found = NULL;
    for (int i = 0; question.count == 3 && i < labs.count; i++) {
        found = strcmp(labs.at[i], question.at[2]) == 0 ? labs.at[i] : found;
    }
    for (int i = 0; !found && i < labs.count; i++) {
        if (is_worth_asking(course, labs.at[i], question) &&
            answers(course, labs.at[i], question)) {
            found = labs.at[i];
        }
    }
    free(labs.at);
    return found;
}

/* For a question that no lab can answer: the lab of those words that have one,
 * whose program will object to the right word. Exits if they have several. */
static const char *lab_of_some(const struct course *course,
                               struct word_list question)
{
    struct word_list known = {NULL, 0};
    const char *found = NULL;
    words_add(&known, question.at[0]);
    words_add(&known, question.at[1]);
    for (int i = 2; i < question.count; i++) {
        const char *one[] = {question.at[0], question.at[1], question.at[i],
                             NULL};
        const char *own = ask_labs(course, (struct word_list){one, 3});
        if (!own) {
            continue;
        }
        words_add(&known, question.at[i]);
        const char *common = found ? ask_labs(course, known) : own;
        if (!common) {
            complain("'%s' belongs to the lab %s, but '%s' to %s; name one "
                     "lab's tests at a time",
                     known.at[2], found, question.at[i], own);
            exit(STATUS_USAGE);
        }
        found = common;
    }
    free(known.at);
    return found;
}

/* For a word that is built in: the course's lab that has it too, or else Raft.
 * Asking a lab builds it, so ask only those whose tests contain the word. */
static const char *owner_of(const struct course *course, const char *word)
{
    const char *lab, *question[] = {"raftlab", OWN_QUESTION, word, NULL};
    const json_t *changes;
    json_object_foreach(course->labs, lab, changes)
    {
        if (tests_mention(course->folder, lab, word) &&
            answers(course, lab, (struct word_list){question, 3})) {
            return lab;
        }
    }
    return "raft";
}

/* The lab that a scenario names, if there is such a lab; else Raft. */
static const char *lab_of_file(const struct course *course, const char *path)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    struct word_list labs = candidates(course);
    const char *found = "raft";
    if (scenario_read(path, &scenario, error)) {
        for (int i = 0; scenario.lab && i < labs.count; i++) {
            found = strcmp(labs.at[i], scenario.lab) == 0 ? labs.at[i] : found;
        }
        scenario_release(&scenario);
    }
    free(labs.at);
    return found;
}

/* NULL: the words do not tell. In a course, a pattern may match in any lab. */
static const char *lab_of_words(const struct course *course,
                                const struct subject *subject)
{
    struct word_list question = {NULL, 0};
    const char *found = NULL;
    bool is_wide = false;
    words_add(&question, "raftlab");
    words_add(&question, QUESTION);
    for (int i = 0; i < subject->word_count; i++) {
        const char *word = subject->words[i];
        is_wide |= course->folder && strpbrk(word, "*?[");
        if (is_known(word) || strcasestr(word, ".json")) {
            const char *owner = is_known(word) ? owner_of(course, word)
                                               : lab_of_file(course, word);
            is_wide |= found && strcmp(found, owner) != 0;
            found = owner;
        } else if (!strpbrk(word, "./")) { /* a tape or a plug-in */
            words_add(&question, word);
        }
    }
    if (question.count > 2 && !is_wide) {
        found = ask_labs(course, question);
    }
    /* A course has one program for all its labs together. */
    if (question.count > 3 && !found && !course->folder) {
        found = lab_of_some(course, question);
    }
    free(question.at);
    return is_wide ? NULL : found;
}

/* The command line with this --lab, unless it is NULL. */
static struct word_list command_with(const char *lab)
{
    struct word_list words = {NULL, 0};
    for (int i = 0; i < command_line.count; i++) {
        words_add(&words, command_line.at[i]);
        if (i == 1 && lab) {
            words_add(&words, "--lab");
            words_add(&words, lab);
        }
    }
    return words;
}

bool lab_program_enter(struct subject subject)
{
    struct course course = {.folder = NULL};
    bool is_final = &is_linked_for_course || own_test(0) || !command_line.at;
    course_folder = subject.course ? subject.course : course_folder;
    bool ok = !subject.course || course_open(&course, subject.course);
    if (!ok) {
        complain("%s", course.error);
    } else if (!is_final) {
        const char *lab =
            subject.lab ? subject.lab : lab_of_words(&course, &subject);
        const char *named = lab && !lab_built_in(lab) ? lab : NULL;
        if (!lab && subject.course && subject.word_count == 0) {
            lab = course_lab(&course, NULL);
        }
        if (has_program(&course, lab)) {
            fflush(NULL);
            execute(&course, lab, command_with(subject.lab ? NULL : named));
        }
    }
    course_free(&course);
    return ok;
}

/* Beside a course's program, tools/kit/own.sh links the references of the
 * raftlab that has built it. */
char *lab_program_for_any(void)
{
    char target[PATH_MAX] = "";
    OWNED char *folder = program_directory(),
               *link = text_of("%s/raft.so", folder);
    bool is_linked =
        &is_linked_for_course && readlink(link, target, sizeof(target) - 1) > 0;
    return is_linked ? text_of("%.*sraftlab",
                               (int)(text_base_name(target) - target), target)
                     : text_of("%s/raftlab", folder);
}

const char *lab_program_course(void)
{
    return course_folder;
}
