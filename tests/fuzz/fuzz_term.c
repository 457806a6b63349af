/* fuzz_term.c - libFuzzer target: the record of a term. Layer: tests.
 *
 * What is refused has a message. What is accepted can be written and read
 * again. Its people can be joined: a person found at another deadline leads
 * back to the same entry, so no two histories merge. Built by make fuzz. */
#include "base/assert.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/class/download.h"
#include "tester/grade/class/people.h"
#include "tester/grade/remarks.h"
#include "tester/grade/term/tally.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* matching.c needs these two only for tables. */
char *download_plain_name(const char *)
{
    abort();
}

void remark(enum remark_kind, const char *, const char *, ...)
{
    abort();
}

/* tally.c needs this only for a class that is being graded. */
void deadline_set_class(json_t *deadline, const struct roster *roster)
{
    (void)deadline, (void)roster;
    abort();
}

static void check_rewriting(json_t *deadline)
{
    char error[DEADLINE_ERROR_BYTES];
    json_t *top = json_copy(deadline);
    member_set_text(top, "format", DEADLINE_FORMAT);
    struct bytes text = bytes_formatted(text_write_json, top);
    json_t *again = deadline_file_parse(text, error);
    LAB_ASSERT(json_object_size(again) == json_object_size(deadline));

    json_decref(again);
    bytes_free(&text);
    json_decref(top);
}

static void check_people(const json_t *deadlines)
{
    struct people *people = people_join(deadlines);
    size_t last = json_array_size(deadlines) - 1;
    for (size_t i = 0; member_at(json_array_get(deadlines, last), "people", i);
         i++) {
        struct person_at now = {last, i}, then, back;
        for (size_t deadline = 0; deadline < last; deadline++) {
            LAB_ASSERT(
                !people_find(people, now, deadline, &then) ||
                (people_find(people, then, last, &back) && back.index == i));
        }

        if (people_doubt(people, now, &then) != DOUBT_NONE) {
            LAB_ASSERT(json_is_object(people_entry(people, then)));
        }
    }
    people_free(people);
}

/* scores.json and converted.json have one tally for each deadline. */
static void check_tally(const uint8_t *data, size_t size)
{
    json_auto_t *json = json_loadb((const char *)data, size, 0, NULL);
    struct tally tally, again;
    if (!tally_read(&tally, json)) {
        return;
    }

    json_auto_t *written = tally_json(&tally);
    LAB_ASSERT(tally_read(&again, written) && again.count == tally.count);
    free(tally_match(&tally, &again));
    for (size_t i = 0; i < tally.count; i++) {
        free(tally_label(&tally, i));
    }

    tally_free(&again);
    tally_free(&tally);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check_tally(data, size);

    char error[DEADLINE_ERROR_BYTES];
    json_t *deadline = deadline_file_parse(bytes_of(data, size), error);
    LAB_ASSERT(!deadline == (error[0] != '\0'));

    if (deadline) {
        json_t *twice = json_pack("[O, O]", deadline, deadline);
        check_rewriting(deadline);
        check_people(twice);
        json_decref(twice);
    }
    json_decref(deadline);
    return 0;
}
