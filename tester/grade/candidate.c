/* candidate.c - the code that is graded.
 * Layer: tester/grade. See candidate.h. */
#include "tester/grade/candidate.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "base/text_file.h"
#include "tester/cluster/harness/traits.h"
#include "tester/debug/view/quote.h"
#include "tester/run/cage/compile.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/intake/compiler_note.h"
#include "tester/run/intake/submission.h"
#include "tester/run/setup/building.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/text.h"

/* Inside --out, the next grader removes what a killed one has left. */
const char *candidate_scratch(struct candidate *candidate)
{
    const char *out = candidate->terms->options.grade.out;
    if (candidate->scratch) {
        return candidate->scratch;
    }
    char *path =
        out ? text_of("%s/.raftlab-scratch", out) : folder_temporary("grade");
    if (out) {
        remove_folder(path);
    }
    if (path && (!out || mkdir(path, 0700) == 0)) {
        candidate->scratch = realpath(path, NULL);
    }
    if (path && !candidate->scratch) {
        complain("cannot make %s: %s", path, strerror(errno));
    }
    free(path);
    return candidate->scratch;
}

/* ---- Workers ------------------------------------------------------------*/

static struct worker begin(const struct candidate *candidate, const char *task,
                           uint64_t spare)
{
    struct worker worker = {.count = 0};
    /* The commands in messages begin with this name. */
    worker_add(&worker, "%s",
               candidate->plain.compiled ? "raftlab"
                                         : candidate->terms->options.program);
    worker_add(&worker, CMD_TASK_NAME);
    worker_add(&worker, "%s", task);
    worker_add(&worker, "%" PRIu64, spare);
    return worker;
}

static void add_dialect(const struct candidate *candidate,
                        struct worker *worker)
{
    worker_add(worker, "--std=%s",
               dialect_words[candidate->terms->rubric.dialect]);
}

struct worker candidate_worker(const struct candidate *candidate,
                               const char *task, uint64_t spare, bool race,
                               bool state_warns)
{
    const struct options *options = &candidate->terms->options;
    const char *path = race ? candidate->race.path : candidate->plain.path;
    struct worker worker = begin(candidate, task, spare);
    if (options->unjudged) {
        worker_add(&worker, "--no-judge");
    }
    if (strcmp(task, "load") != 0) { /* else it would seem not to load */
        worker.budget = candidate->budget;
    }
    worker_add(&worker, "-j%d", options->parallel);
    add_dialect(candidate, &worker);
    if (path) {
        worker_add(&worker, "--impl=%s", path);
    }
    if (candidate->plain.traits != 0) {
        worker_add(&worker, "--traits=%s",
                   traits_text(candidate->terms->rubric.accepted_traits).text);
    }

    /* A search has its own policy and limits, and skips a missing feature. */
    struct run_settings settings = {0};
    if (strcmp(task, "search") != 0) {
        settings = options->settings;
        settings.race |= race;
        settings.every_access &= !race;
        settings.requires_optional = true;
    }
    settings.state_warns = state_warns;
    worker_add_settings(&worker, settings);
    return worker;
}

/* Replace each `old` by its own end, `kept` bytes of it. */
static void shorten(char *text, const char *old, size_t kept)
{
    size_t cut = strlen(old) - kept;
    char *to = text;
    for (char *at; (at = strstr(text, old)) != NULL; text = at + cut) {
        to = (char *)memmove(to, text, (size_t)(at - text)) + (at - text);
    }
    memmove(to, text, strlen(text) + 1);
}

/* Replace a path by what follows its last slash, also in a printed command or
 * a picture, where some of its characters are escaped. */
static void drop_folder(char *text, const char *path)
{
    if (!strchr(path, '/')) {
        return;
    }
    shorten(text, path, strlen(text_base_name(path)));

    char *forms[] = {strchr(path, '\'') ? text_for_shell(path) : NULL, NULL};
    FILE *stream = text_stream(&forms[1], NULL);
    quote_text(path, SIZE_MAX, stream);
    fclose(stream);

    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        if (forms[i]) {
            char *inside = forms[i] + 1;
            inside[strlen(inside) - 1] = '\0';
            shorten(text, inside, strlen(text_base_name(inside)));
        }
        free(forms[i]);
    }
}

/* Assembler and linker quote the random paths of gcc's temporary files. */
static void drop_temporary_paths(char *text)
{
    enum { NAME = sizeof("/ccXXXXXX") - 1 };
    for (char *at = text; (at = strstr(at, "/cc")) != NULL; at++) {
        char name[NAME + 4] = "";
        strncat(name, at, NAME + 3);
        if (fnmatch("/cc??????.[so]:", name, 0) == 0) {
            const char *rest = at + NAME;
            while (at > text && at[-1] != ' ' && at[-1] != '\n') {
                at--;
            }
            *at = '*';
            memmove(at + 1, rest, strlen(rest) + 1);
        }
    }
}

void candidate_scrub(const struct candidate *candidate, char *text)
{
    static const char *const folders[] = {"submission/", "submission-race/",
                                          ""};
    const struct rubric *rubric = &candidate->terms->rubric;
    for (size_t i = 0; candidate->scratch && i < 3; i++) {
        char *folder = text_of("%s/%s", candidate->scratch, folders[i]);
        drop_folder(text, folder);
        free(folder);
    }
    for (size_t i = 0; i < rubric->count; i++) {
        if (rubric->items[i].kind == ITEM_SCENARIO) {
            drop_folder(text, rubric->items[i].tests[0]->name);
        }
    }
}

static char *read_field(const struct candidate *candidate,
                        struct worker *worker)
{
    char *text = worker_read(worker, '\0');
    text = text ? text : lab_xstrdup("");
    candidate_scrub(candidate, text);
    char *converted = text_as_utf8(text);
    free(text);
    return converted;
}

json_t *candidate_result(const struct candidate *candidate,
                         struct worker *worker)
{
    char *notes = read_field(candidate, worker);
    char *message = read_field(candidate, worker);
    char *commands = read_field(candidate, worker);
    char *json = read_field(candidate, worker);
    json_error_t flaw;
    json_t *result = json_loads(json, 0, &flaw);
    if (!result && json[0] != '\0') {
        complain("cannot read the result of a test: %s", flaw.text);
    }
    json_t *failure = json_object_get(result, "failure");
    size_t blank = strspn(message, "\n");
    if (commands[0] != '\0') {
        member_set_number(failure, "commands_at",
                          (double)strlen(message + blank));
        text_add(&message, "%s", commands);
    }
    if (text_ends_with(message, "\n\n")) {
        message[strlen(message) - 1] = '\0';
    }
    member_set_text(result, "notes", notes);
    member_set_text(failure, "message", message + blank);
    free(commands);
    free(notes);
    free(message);
    free(json);
    return result;
}

/* ---- Building -----------------------------------------------------------*/

/* Run a worker, and keep its words as the problem. If it fails, that is the
 * status of the build. False: it could not tell. */
static bool attempt(struct candidate *candidate, struct worker *worker,
                    struct build *build, enum grade_status status)
{
    worker->with_errors = true;
    worker_start(worker);
    free(build->problem);
    build->problem = read_field(candidate, worker);
    drop_temporary_paths(build->problem);
    int end = worker_end(worker);
    build->status = end == STATUS_FAILED ? status : GRADE_NO_STATUS;
    if (end > STATUS_FAILED) {
        candidate->machine_failed = true;
        fputs(build->problem, stderr);
    }
    return end <= STATUS_FAILED;
}

static bool compile_files(struct candidate *candidate, struct build *build,
                          const struct submission *submission)
{
    bool race = build == &candidate->race;
    if (!candidate_scratch(candidate)) {
        return false;
    }
    char *folder =
        text_of("%s/submission%s", candidate->scratch, race ? "-race" : "");
    free(build->path);
    build->path = text_of("%s.so", folder);
    bool ok = submission_write(submission, folder);
    if (ok) {
        struct worker worker = begin(candidate, "build", submission->compiled);
        worker_add(&worker, "%s", folder);
        for (size_t i = 0; i < submission->files.count; i++) {
            worker_add(&worker, "./%s", submission->files.at[i].name);
        }
        worker_add(&worker, "-o%s", build->path);
        add_dialect(candidate, &worker);
        if (race || candidate->terms->options.settings.race) {
            worker_add(&worker, "--race");
        }
        if (candidate->terms->options.weak_cage) {
            worker_add(&worker, "--cage=weak");
        }
        ok = attempt(candidate, &worker, build, GRADE_DOES_NOT_COMPILE);
    }
    free(folder);
    return ok;
}

static bool load(struct candidate *candidate, struct build *build)
{
    struct worker worker = candidate_worker(candidate, "load", 0,
                                            build == &candidate->race, false);
    if (!attempt(candidate, &worker, build, GRADE_DOES_NOT_LOAD)) {
        return false;
    }
    if (!build->status) {
        char *rest;
        build->roles =
            (unsigned)strtoul(strrchr(build->problem, '=') + 1, &rest, 10);
        build->traits = (unsigned)strtoul(rest, &rest, 10) & TRAITS_EXCUSING;
        build->toolchain = (struct toolchain){"", ""};
        sscanf(rest, "%*1[\t]%63[^\t]\t%63[^\n]", build->toolchain.compiler,
               build->toolchain.library);
    }
    return true;
}

static bool compile_and_load(struct candidate *candidate, struct build *build,
                             const struct submission *submission)
{
    return compile_files(candidate, build, submission) &&
           (build->status || load(candidate, build));
}

/* A stray file must not cost all points. If the second choice fails as well,
 * the messages about the first one stand. */
static bool try_second_choice(struct candidate *candidate, struct build *build,
                              const char *path, struct assignment assignment)
{
    struct submission second;
    assignment.is_second_try = true;
    bool ok = submission_read(&second, path, &assignment);
    if (ok && second.refusal[0] == '\0' &&
        (strcmp(second.hash.hex, build->sources_hash.hex) != 0 ||
         !second.verbatim)) {
        enum grade_status status = build->status;
        char *problem = lab_xstrdup(build->problem);
        ok = compile_and_load(candidate, build, &second);
        free(build->problem);
        build->problem = problem;
        build->status = build->status ? status : GRADE_NO_STATUS;
    }
    if (ok && !build->status) {
        json_decref(build->account);
        build->account = json_incref(second.account);
    }
    submission_free(&second);
    return ok;
}

struct compiler_version candidate_compiler_for(bool cxx)
{
    static struct compiler_version versions[2];
    static bool is_known[2];
    if (!is_known[cxx]) {
        versions[cxx] = compiler_version(cxx);
        is_known[cxx] = true;
    }
    return versions[cxx];
}

struct compiler_version candidate_compiler(const struct submission *submission)
{
    return candidate_compiler_for(
        compiler_note_is_for_cxx(&submission->files, submission->compiled));
}

/* Note what compiler_remarks.h needs. */
static void note_compiler(const struct candidate *candidate,
                          struct build *build,
                          const struct submission *submission)
{
    char *mark = text_of("%s" BUILDING_UNCAGED_SUFFIX, build->path);
    build->is_uncaged = remove(mark) == 0;
    if (build->is_uncaged && build == &candidate->plain) {
        complain("warning: " BUILDING_UNCAGED);
    }
    free(mark);

    build->built_with = candidate_compiler(submission);
}

/* Code in the other dialect may be correct work, so the staff decide its score.
 */
static void refuse_other_dialect(const struct candidate *candidate,
                                 struct build *build)
{
    enum { ADVICE_BYTES_MAX = 1024 };
    struct bytes advice;
    char *mark = text_of("%s" BUILDING_DIALECT_SUFFIX, build->path);
    if (build->status == GRADE_DOES_NOT_COMPILE && build == &candidate->plain &&
        file_read(mark, ADVICE_BYTES_MAX, &advice)) {
        char *way_out = dialect_way_out(candidate->terms->options.dialect);
        char *messages = build->problem;
        build->status = GRADE_REFUSED;
        build->is_other_dialect = true;
        build->problem =
            text_of("%s%s\n%s", (const char *)advice.data, way_out, messages);
        free(messages);
        free(way_out);
        bytes_free(&advice);
    }
    free(mark);
}

static bool open_sources(struct candidate *candidate, struct build *build,
                         const char *path)
{
    struct submission submission;
    struct assignment assignment = assignment_of(&candidate->terms->rubric);
    bool ok = submission_read(&submission, path, &assignment);
    build->compiled = true;
    build->account = json_incref(submission.account);
    if (ok && submission.refusal[0] != '\0') {
        build->status = GRADE_REFUSED;
        build->problem = text_of("%s\n", submission.refusal);
    } else if (ok) {
        build->sources_hash = submission.hash;
        ok = compile_and_load(candidate, build, &submission);
        /* A passing fault of the machine can look like any error. */
        if (ok && build->status) {
            ok = compile_and_load(candidate, build, &submission);
        }
        if (ok && build->status) {
            ok = try_second_choice(candidate, build, path, assignment);
        }
        if (ok) {
            note_compiler(candidate, build, &submission);
            refuse_other_dialect(candidate, build);
        }
    }
    submission_free(&submission);
    return ok;
}

static bool open_build(struct candidate *candidate, struct build *build,
                       const char *path)
{
    if (path && (!submission_is_plugin(path) ||
                 candidate->terms->options.sources_only)) {
        return open_sources(candidate, build, path);
    }
    build->path = path ? lab_xstrdup(path) : NULL;
    bool ok = load(candidate, build);
    if (ok && build->status) { /* staff have built it */
        fputs(build->problem, stderr);
    }
    return ok && !build->status;
}

static bool open_race_build(struct candidate *candidate)
{
    const struct terms *terms = candidate->terms;
    const struct options *options = &terms->options;
    bool wanted = false;
    for (size_t i = 0; i < terms->rubric.count; i++) {
        wanted |= terms->rubric.items[i].kind == ITEM_RACES;
    }
    if (!options->race_impl) {
        bool at_hand = !options->impl || candidate->plain.compiled ||
                       options->settings.race;
        return !wanted || !at_hand ||
               open_build(candidate, &candidate->race, options->impl);
    }
    if (!options->impl) {
        complain("--race-impl needs --impl: without it, all other points would "
                 "be earned by the reference");
        return false;
    }
    bool ok = open_build(candidate, &candidate->race, options->race_impl);
    if (candidate->race.roles &&
        candidate->race.roles != candidate->plain.roles) {
        complain("--race-impl %s is not for the same labs as --impl %s: build "
                 "both from the same sources",
                 options->race_impl, options->impl);
        return false;
    }
    return ok;
}

bool candidate_open_plain(struct candidate *candidate,
                          const struct terms *terms)
{
    struct bytes plugin;
    *candidate = (struct candidate){.terms = terms,
                                    .student = candidate->student,
                                    .budget = candidate->budget};
    if (!open_build(candidate, &candidate->plain, terms->options.impl)) {
        return false;
    }
    if (candidate->plain.path &&
        file_read(candidate->plain.path, COMPILE_FILE_MIB << 20, &plugin)) {
        candidate->plugin_hash = digest_of(plugin);
        bytes_free(&plugin);
    }
    return true;
}

bool candidate_open(struct candidate *candidate, const struct terms *terms)
{
    return candidate_open_plain(candidate, terms) &&
           (candidate->plain.status || open_race_build(candidate)) &&
           !*interrupt_watch();
}

void candidate_restore(struct candidate *candidate, const struct terms *terms,
                       const json_t *report)
{
    struct build *build = &candidate->plain;
    *candidate = (struct candidate){.terms = terms,
                                    .student = candidate->student,
                                    .budget = candidate->budget,
                                    .restored = true};
    build->compiled = true;
    build->roles = (unsigned)member_number(report, "roles");
    build->traits =
        (unsigned)member_number(json_object_get(report, "traits"), "declared");
    build->account = json_incref(json_object_get(report, "intake"));
    if (grade_status_of(report) != GRADE_GRADED) {
        build->status = grade_status_of(report);
        build->problem = lab_xstrdup(member_text(report, "problem"));
    }
    snprintf(build->sources_hash.hex, sizeof(build->sources_hash.hex), "%s",
             member_text(report, "sources_hash"));
    snprintf(candidate->plugin_hash.hex, sizeof(candidate->plugin_hash.hex),
             "%s", member_text(report, "plugin_hash"));
    snprintf(build->toolchain.compiler, sizeof(build->toolchain.compiler), "%s",
             member_text(report, "compiler"));
    snprintf(build->toolchain.library, sizeof(build->toolchain.library), "%s",
             member_text(report, "cxx_library"));
    build->is_uncaged = member_flag(report, "uncaged");
    build->is_other_dialect = member_flag(report, "other_dialect");
    build->built_with =
        compiler_version_named(member_text(report, "built_with"));
    candidate->race.roles = build->roles;
}

void candidate_close(struct candidate *candidate)
{
    discard_folder(candidate->scratch);
    free(candidate->plain.path);
    free(candidate->plain.problem);
    free(candidate->race.path);
    free(candidate->race.problem);
    json_decref(candidate->plain.account);
    json_decref(candidate->race.account);
}

void candidate_stamp(const struct candidate *candidate, json_t *object)
{
    terms_stamp(candidate->terms, object);
    member_set_text(object, "student", candidate->student);
    member_set_text(object, "sources_hash", candidate->plain.sources_hash.hex);
    member_set_text(object, "plugin_hash", candidate->plugin_hash.hex);
}
