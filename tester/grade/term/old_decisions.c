/* old_decisions.c - moves the decisions of imported batches into one table.
 * Layer: tester/grade/term. See old_decisions.h. */
#include "tester/grade/term/old_decisions.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/outputs.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/points.h"
#include "tester/grade/term/decisions.h"
#include "tester/util/text.h"

/* Those whom some rows are about. */
struct holder {
    const json_t *deadline;
    json_t *standing;
    const char *column, *label; /* that name them */
    char *key;                  /* is the same at other deadlines */
    json_t *seen;
    FILE *to;
};

/* Takes over the row, whose members are its cells. */
static void write_row(const struct holder *holder, json_t *row)
{
    member_set_text(row, holder->column, holder->label);
    member_set_text(row, "deadline", member_text(holder->deadline, "name"));

    char headings[] = OLD_DECISIONS_HEADINGS;
    for (char *rest = headings, *heading; (heading = strsep(&rest, ","));) {
        const char *end = rest ? "," : "\r\n";
        if (json_is_number(json_object_get(row, heading))) {
            fprintf(holder->to, "%.9g%s", member_number(row, heading), end);
        } else {
            outputs_field(member_text(row, heading), end, holder->to);
        }
    }
    json_decref(row);
}

/* What an earlier deadline had for the same people under this subject, or NULL.
 * The value takes its place for the later ones. The caller owns the result. */
static json_t *swap_seen(const struct holder *holder, const char *subject,
                         const json_t *value)
{
    const char *name = member_text(holder->deadline, "name");
    OWNED char *key = text_of("%s\n%s", holder->key, subject);
    json_auto_t *seen = json_incref(json_object_get(holder->seen, key));
    json_t *before = member_is(seen, "deadline", name)
                         ? NULL
                         : json_incref(json_object_get(seen, "value"));

    json_object_set_new(
        holder->seen, key,
        json_pack("{s:s, s:O}", "deadline", name, "value", value));
    return before;
}

static bool is_repeated(const struct holder *holder, const char *member,
                        const char *part, const json_t *value)
{
    OWNED char *subject = text_of("%s\n%s", member, part);
    json_auto_t *before = swap_seen(holder, subject, value);
    return json_equal(before, value);
}

static void move_extensions(const struct holder *holder, const char *member)
{
    enum { DAY_S = 86400 };
    const char *part;
    json_t *value, *by_part = json_object_get(holder->standing, member);
    json_object_foreach(by_part, part, value)
    {
        if (is_repeated(holder, member, part, value)) {
            continue;
        }

        json_t *row =
            json_pack("{s:s}", "part", part[0] ? part : DECISIONS_ALL);
        if (strcmp(member, "until") == 0) {
            member_set_text(row, "until",
                            timestamp_text((time_t)json_number_value(value)));
        } else {
            member_set_number(row, "days", json_number_value(value) / DAY_S);
        }
        write_row(holder, row);
    }
    json_object_del(holder->standing, member);
}

/* A batch knew a correction by its part and reason, and a later batch's amount
 * replaced the earlier one. False: this one adds nothing. */
static bool subtract_earlier(const struct holder *holder, json_t *row)
{
    OWNED char *subject =
        text_of("correction\n%s\n%s", member_text(row, "part"),
                member_text(row, "reason"));
    json_auto_t *own = json_copy(row),
                *before = swap_seen(holder, subject, own);
    bool is_new = !json_equal(before, own);
    if (json_object_get(row, "points") && json_object_get(before, "points")) {
        member_set_number(row, "points",
                          points_rounded(member_number(row, "points") -
                                         member_number(before, "points")));
    }

    return is_new;
}

static void move_correction(const struct holder *holder,
                            const json_t *correction)
{
    json_t *row = json_object();
    members_copy(
        row, correction,
        (const char *[]){"points", "score", "accept", "reason", "part", NULL});

    if (json_object_get(row, "accept") &&
        member_flag(holder->standing, "is_resubmission")) {
        json_object_set_new(row, "accept",
                            json_sprintf("%s" TAG_FOR "%s",
                                         member_text(row, "accept"),
                                         member_text(holder->standing, "tag")));
    } else if (!json_object_get(row, "accept") &&
               !json_object_get(row, "part")) {
        member_set_text(row, "part", DECISIONS_TOTAL);
    } else if (json_object_get(row, "part") && !subtract_earlier(holder, row)) {
        json_decref(row);
        return;
    }
    write_row(holder, row);
}

/* Frees the key. */
static void move_all(struct holder holder)
{
    move_extensions(&holder, "extra_days");
    move_extensions(&holder, "until");

    json_t *days = json_object_get(holder.standing, "late_days");
    if (days && !is_repeated(&holder, "late_days", "", days)) {
        write_row(&holder, json_pack("{s:O}", "late days", days));
    }
    json_object_del(holder.standing, "late_days");

    const json_t *correction;
    for (size_t i = 0;
         (correction = member_at(holder.standing, "corrections", i)); i++) {
        move_correction(&holder, correction);
    }
    json_object_del(holder.standing, "corrections");
    free(holder.key);
}

static const char *best_id(const json_t *person)
{
    for (enum id_kind kind = 0; kind < ID_KINDS; kind++) {
        if (json_array_size(ids_of(person, kind)) > 0) {
            return json_string_value(json_array_get(ids_of(person, kind), 0));
        }
    }
    return member_text(person, "name");
}

/* A name is easier to read, but two people may share it. */
static const char *label_of(const json_t *deadline, const json_t *person)
{
    const json_t *other;
    for (size_t i = 0; (other = member_at(deadline, "people", i)); i++) {
        if (other != person &&
            member_is(other, "name", member_text(person, "name"))) {
            return json_object_get(person, "id") ? member_text(person, "id")
                                                 : best_id(person);
        }
    }
    return member_text(person, "name");
}

static char *key_of_upload(const json_t *deadline, const char *submission)
{
    char *key = lab_xstrdup("");
    const json_t *person;
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        if (member_is(person, "submission", submission) &&
            !member_flag(person, "is_team")) {
            text_add(&key, "/%s", best_id(person));
        }
    }
    return key;
}

void old_decisions_move(json_t *deadline, json_t *seen, FILE *to)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(deadline, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        /* Under "name", a team's upload could mean the member who made it. */
        char *key = key_of_upload(deadline, name);
        bool is_team = strchr(key, '/') != strrchr(key, '/');
        move_all((struct holder){deadline, upload,
                                 is_team ? "submission" : "name", name, key,
                                 seen, to});
    }

    json_t *person;
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        json_t *own = json_object_get(person, "own");
        if (own) {
            move_all((struct holder){
                deadline, own, "student", label_of(deadline, person),
                text_of("/%s", best_id(person)), seen, to});
        }
    }
}
