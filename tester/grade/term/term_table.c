/* term_table.c - writes grades/term.csv, which has a row for each person.
 * Layer: tester/grade/term. See term_table.h. */
#include "tester/grade/term/term_table.h"

#include "base/owned.h"
#include "tester/grade/class/outputs.h"
#include "tester/grade/class/summary.h"
#include "tester/grade/standing.h"
#include "tester/grade/term/announce.h"
#include "tester/grade/term/outbox.h"
#include "tester/grade/term/scorebook.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

/* The pages of one lab. */
struct span {
    size_t first, end;
    bool has_difference, has_days; /* so it has a column for that */
};

static struct span span_from(const struct scorebook *scorebook, size_t first)
{
    struct span span = {first, first, false, false};
    for (; span.end < scorebook->count && scorebook->pages[span.end].due->lab ==
                                              scorebook->pages[first].due->lab;
         span.end++) {
        const struct page *page = &scorebook->pages[span.end];
        span.has_difference |= due_is_converted(page->due);
        for (size_t i = 0; i < page->tally.count; i++) {
            span.has_days |= page->tally.results[i].days_left != NO_LATE_DAYS;
        }
    }
    return span;
}

/* ---- Cells ----------------------------------------------------------------*/

static void write_heading(const char *lab, const char *what, FILE *to)
{
    OWNED char *heading = text_of("%s %s", lab, what);
    outputs_field(heading, ",", to);
}

static void write_headings(const struct scorebook *scorebook, struct span span,
                           FILE *to)
{
    const char *lab = scorebook->pages[span.first].due->lab;
    for (size_t i = span.first; i < span.end; i++) {
        outputs_field(scorebook->pages[i].due->name, ",", to);
    }

    if (span.has_difference) {
        write_heading(lab, "difference", to);
    }
    write_heading(lab, "sum", to);
    if (span.has_days) {
        write_heading(lab, "free days", to);
    }
}

static void write_points(double points, FILE *to)
{
    if (has_points(points)) {
        fprintf(to, "%.9g", points);
    }
    fputc(',', to);
}

/* Somebody who has left the class keeps the sum of their last deadline. */
static void write_lab(const struct scorebook *scorebook, struct span span,
                      struct person_at who, char **note, FILE *to)
{
    const struct result *last = NULL;
    for (size_t i = span.first; i < span.end; i++) {
        const struct result *result = scorebook_result(scorebook, who, i);
        write_points(result ? result->score : NO_POINTS, to);
        last = result ? result : last;
    }

    if (span.has_difference) {
        write_points(last ? last->difference : NO_POINTS, to);
    }
    write_points(last ? last->sum : NO_POINTS, to);
    if (span.has_days) {
        write_points(last && last->days_left != NO_LATE_DAYS ? last->days_left
                                                             : NO_POINTS,
                     to);
    }

    if (last && last->gap[0] != '\0') {
        text_add(note, "%sno sum for %s: %s", *note ? SUMMARY_SEPARATOR : "",
                 scorebook->pages[span.first].due->lab, last->gap);
    }
}

/* ---- Rows -----------------------------------------------------------------*/

/* The latest name and id count, and the latest address that is known. */
static void write_person(const struct scorebook *scorebook,
                         struct person_at who, FILE *to)
{
    const json_t *latest = NULL;
    const char *email = "";
    for (size_t i = 0; i < scorebook->count; i++) {
        struct person_at then;
        if (scorebook_result(scorebook, who, i) &&
            people_find(scorebook->people, who, i, &then)) {
            latest = people_entry(scorebook->people, then);
            const json_t *own = json_array_get(ids_of(latest, ID_EMAIL), 0);
            email = own ? json_string_value(own) : email;
        }
    }

    outputs_field(member_text(latest, "name"), ",", to);
    outputs_field(member_text(latest, "id"), ",", to);
    outputs_field(email, ",", to);
}

static bool is_first_result(const struct scorebook *scorebook,
                            struct person_at who)
{
    bool is = scorebook_result(scorebook, who, who.deadline) != NULL;
    for (size_t i = 0; is && i < who.deadline; i++) {
        is = !scorebook_result(scorebook, who, i);
    }
    return is;
}

static void write_table(const struct scorebook *scorebook,
                        const struct span *spans, size_t labs, FILE *to)
{
    fputs("name,id,email,", to);
    for (size_t i = 0; i < labs; i++) {
        write_headings(scorebook, spans[i], to);
    }
    fputs("note\r\n", to);

    for (size_t page = 0; page < scorebook->count; page++) {
        for (size_t k = 0; k < scorebook->pages[page].tally.count; k++) {
            struct person_at who = {page, k};
            if (!is_first_result(scorebook, who)) {
                continue;
            }

            OWNED char *note = NULL;
            write_person(scorebook, who, to);
            for (size_t i = 0; i < labs; i++) {
                write_lab(scorebook, spans[i], who, &note, to);
            }
            outputs_field(note ? note : "", "\r\n", to);
        }
    }
}

bool term_table_write(const struct term *term)
{
    struct scorebook scorebook = scorebook_open(term, STEP_RESULTS);
    scorebook_join(&scorebook, NULL);

    OWNED struct span *spans = NULL;
    size_t labs = 0;
    for (size_t page = 0; page < scorebook.count; page = spans[labs - 1].end) {
        *APPEND_TO(spans, labs) = span_from(&scorebook, page);
    }

    OWNED char *text = NULL;
    FILE *stream = text_stream(&text, NULL);
    write_table(&scorebook, spans, labs, stream);
    fclose(stream);

    OWNED char *folder = text_of("%s/" TERM_GRADES, term->course.folder);
    bool ok = outbox_write(term, folder, "term.csv", bytes_of_text(text));
    scorebook_free(&scorebook);
    return ok;
}
