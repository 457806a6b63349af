/* case_file.c - one failure as a tar file.
 * Layer: tester/grade. See case_file.h. */
#include "tester/grade/case_file.h"

#include <unistd.h>

#include "tester/grade/case_picture.h"
#include "tester/grade/inventory.h"
#include "tester/labs/registry.h"
#include "tester/run/intake/packing.h"
#include "tester/run/setup/options.h"
#include "tester/util/text.h"

enum {
    TAIL_LINES = 200,
    TAPE_STEPS_MAX = 2000000,  /* a longer run takes too long to record */
    TAPE_TEXT_MAX = 128 << 20, /* bytes of its events as JSON */
};

json_t *case_repeat(struct candidate *candidate, const json_t *facts,
                    const char *scenario, const char *tape)
{
    bool is_file = !lab_test_find(member_text(facts, "test"));
    if (is_file && !scenario) {
        complain("the case has neither a scenario nor a test of this program");
        return NULL;
    }
    if (is_file && !(candidate_scratch(candidate) &&
                     file_write(candidate->scratch, "scenario.json",
                                bytes_of_text(scenario)))) {
        return NULL;
    }
    struct worker worker = candidate_worker(
        candidate, "tests", 0, member_is(facts, "kind", "races"),
        member_flag(facts, "lab_state_warns"));
    if (is_file) {
        worker_add(&worker, "%s/scenario.json", candidate->scratch);
    } else {
        worker_add(&worker, "%s", member_text(facts, "test"));
    }
    worker_add(&worker, "--seed=%s", member_text(facts, "seed"));
    worker_add(&worker, "--policy=%s", member_text(facts, "policy"));
    if (tape) {
        worker_add(&worker, "--tape=%s", tape);
    } else if (candidate->terms->options.verify) {
        worker_add(&worker, "--verify");
    }
    worker_start(&worker);
    json_t *result = candidate_result(candidate, &worker);
    free(worker_read(&worker, '\0')); /* it ends when the tape is complete */
    worker_end(&worker);
    return result;
}

static struct worker viewer(const char *tape, const char *format)
{
    struct worker worker = {.with_errors = true};
    worker_add(&worker, "raftlab");
    worker_add(&worker, "view");
    worker_add(&worker, "%s", tape);
    worker_add(&worker, "--format=%s", format);
    return worker;
}

/* A submission can damage its tape, or fill it with a billion events. Then
 * return false: there is neither tail nor picture. */
static bool add_tail(const struct candidate *candidate, struct files *files,
                     const char *tape)
{
    char *lines[TAIL_LINES] = {NULL}, *tail = NULL;
    size_t count = 0, bytes = 0;
    struct worker worker = viewer(tape, "json");
    worker_start(&worker);
    for (char *line;
         bytes < TAPE_TEXT_MAX && (line = worker_read(&worker, '\n')) != NULL;
         count++) {
        bytes += strlen(line);
        free(lines[count % TAIL_LINES]);
        lines[count % TAIL_LINES] = line;
    }
    for (size_t i = count; i < count + TAIL_LINES; i++) {
        char *line = lines[i % TAIL_LINES];
        text_add(&tail, "%s", line ? line : "");
        free(line);
    }
    bool whole = worker_end(&worker) == STATUS_PASSED;
    if (whole) {
        candidate_scrub(candidate, tail);
        files_add(files, "tape-tail.jsonl", bytes_of_text(tail));
    }
    free(tail);
    return whole;
}

static void add_scenario(struct files *files, const struct mark *mark)
{
    char *text = mark->item->kind <= ITEM_SCENARIO
                     ? scenario_text_of(mark->item->tests[0])
                     : json_dumps(json_object_get(mark->details, "scenario"),
                                  JSON_INDENT(1));
    if (text) {
        files_add(files, "scenario.json", bytes_of_text(text));
    }
    free(text);
}

/* The seal covers the other files by their hashes. */
static void add_facts(struct files *files, json_t *facts,
                      const struct terms *terms)
{
    json_t *hashes = json_object();
    for (size_t i = 0; i < files->count; i++) {
        member_set_text(hashes, files->at[i].name,
                        digest_of(files->at[i].content).hex);
    }
    json_object_set_new(facts, "files", hashes);
    terms_seal(terms, facts);
    char *text = json_dumps(facts, JSON_INDENT(1) | JSON_SORT_KEYS);
    text_add(&text, "\n");
    files_add(files, "case.json", bytes_of_text(text));
    free(text);
}

static bool pack(const struct files *files, const char *folder,
                 const struct mark *mark)
{
    char *name = text_of("case-%s.tar", mark->item->name);
    struct bytes packed = packing_write(files);
    bool written = file_write(folder, name, packed);
    member_set_text(json_object_get(mark->details, "failure"), "case", name);
    bytes_free(&packed);
    free(name);
    return written;
}

bool case_write(struct candidate *candidate, const struct mark *mark)
{
    const struct item *item = mark->item;
    struct files files = {.count = 0};
    if (item->kind == ITEM_SEARCH && !member_flag(mark->details, "found")) {
        return true; /* the cluster did not start: there is no run to repeat */
    }
    if (!candidate_scratch(candidate)) {
        return false;
    }
    char *tape = text_of("%s/run.tape", candidate->scratch);
    char *folder = text_of("%s%s", candidate->terms->options.grade.out,
                           item_is_open(item) ? "/student" : "");
    json_t *facts = json_deep_copy(json_object_get(mark->details, "failure"));
    member_set_text(facts, "name", item->name);
    member_set_text(facts, "kind", item_words[item->kind]);
    json_object_set_new(facts, "lab_state_warns",
                        json_boolean(item->state_warns));
    candidate_stamp(candidate, facts);
    add_scenario(&files, mark);
    bool written = true;
    if (json_object_get(facts, "hash") &&
        !(candidate->budget && budget_is_spent(candidate->budget)) &&
        member_number(facts, "steps") <= TAPE_STEPS_MAX) {
        json_decref(case_repeat(candidate, facts,
                                files_text(&files, "scenario.json"), tape));
        if (add_tail(candidate, &files, tape) &&
            (item->feedback == FEEDBACK_PICTURE || candidate->student)) {
            written = case_picture_draw(candidate, tape, mark);
        }
        unlink(tape);
    }
    add_facts(&files, facts, candidate->terms);
    written = written && (!packing_load() || pack(&files, folder, mark));
    json_decref(facts);
    files_free(&files);
    free(folder);
    free(tape);
    return written;
}

bool case_take_over(const struct mark *mark, const char *from, const char *to)
{
    static const char *const members[] = {"case", "picture", "staff_picture"};
    json_t *failure = json_object_get(mark->details, "failure");
    bool ok = true;
    for (size_t i = 0; ok && i < sizeof(members) / sizeof(members[0]); i++) {
        const char *file = text_base_name(member_text(failure, members[i]));
        char *name = text_of(
            "%s%s", i < 2 && item_is_open(mark->item) ? "student/" : "", file);
        char *path = text_of("%s/%s", from, name);
        if (file[0] != '\0' && access(path, F_OK) == 0 &&
            !inventory_disowns(from, name)) {
            ok = file_duplicate(path, to, name);
        } else {
            json_object_del(failure, members[i]);
        }
        free(path);
        free(name);
    }
    return ok;
}
