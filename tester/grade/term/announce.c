/* announce.c - tells the staff which files of a term they must import.
 * Layer: tester/grade/term. See announce.h. */
#include "tester/grade/term/announce.h"

#include <errno.h>
#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/term/publish.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

#define SCORES_FORMAT "raftlab-scores/2"

json_t *announce_last(const struct term *term, const struct due *due)
{
    json_auto_t *last = due->recorded ? term_announced(term, due) : NULL;
    return json_is_object(last) ? json_incref(last) : json_object();
}

/* Note the hash of a file, and name it unless the staff have it already. */
static bool name_if_new(const char *folder, const char *name, const char *lead,
                        const json_t *last, json_t *results)
{
    OWNED char *path = text_of("%s/%s", folder, name);
    struct hash hash = hash_file_or_empty(path);
    member_set_text(results, name, hash.text);

    bool is_new = hash.text[0] != '\0' && !member_is(last, name, hash.text);
    if (is_new) {
        printf("%s %s\n", lead, path);
    }
    return is_new;
}

static void print_advice(const json_t *results)
{
    const json_t *line;
    for (size_t i = 0; (line = member_at(results, RESULTS_ADVICE, i)); i++) {
        printf("  %s\n", json_string_value(line));
    }
}

static bool name_files(const struct term *term, const struct due *due,
                       json_t *results)
{
    OWNED char *folder = publish_folder(term, due);
    json_auto_t *last = announce_last(term, due);
    bool has_book = file_exists(folder, OUT_BOOK);

    bool any = has_book ? name_if_new(folder, OUT_BOOK, "import", last, results)
                        : name_if_new(folder, "grades.csv",
                                      "enter the scores of", last, results);
    if (any) {
        print_advice(results);
    }
    any |= name_if_new(folder, "feedback.zip", "upload", last, results);

    return any;
}

static bool keep_results(const struct term *term, bool names_files)
{
    json_t *deadlines = json_object();
    bool any = false;
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        json_t *results = term_take_over(term, due, STEP_RESULTS);
        any |= results && names_files && name_files(term, due, results);
        json_object_del(results, RESULTS_ADVICE);
        json_object_set_new(deadlines, due->name, results);
    }
    if (names_files && !any) {
        puts("there is nothing new to import");
    }

    json_auto_t *scores = json_pack("{s:s, s:o}", "format", SCORES_FORMAT,
                                    "deadlines", deadlines);
    return fflush(stdout) == 0 && !ferror(stdout) &&
           file_format(term->record, TERM_SCORES, text_write_json, scores);
}

/* No file is named unless the term can remember that. */
bool announce(const struct term *term)
{
    OWNED char *path = text_of("%s/" TERM_SCORES, term->record);
    struct new_file trial;
    if (new_file_open(&trial, path) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
        return false;
    }

    new_file_drop(&trial);
    return keep_results(term, true);
}

bool announce_silently(const struct term *term)
{
    return keep_results(term, false);
}
