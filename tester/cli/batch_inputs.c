/* batch_inputs.c - finds the files that an earlier batch was given.
 * Layer: tester/cli. See batch_inputs.h. */
#include "tester/cli/batch_inputs.h"

#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/records.h"
#include "tester/grade/class/relocation.h"
#include "tester/util/text.h"

const char *batch_inputs_keep(const struct batch_inputs *last, char *text)
{
    json_t *json = json_string_nocheck(text);
    json_array_append_new(last->texts, json);
    free(text);
    return json_string_value(json);
}

static const char *from_here(const char *path)
{
    OWNED char *here = getcwd(NULL, 0);
    const char *rest = here ? relocation_below(path, here) : NULL;
    return rest && rest[0] && rest[1] && rest[1] != '/' ? rest + 1 : path;
}

const char *batch_inputs_find(const struct batch_inputs *last, const char *path,
                              const char **rival)
{
    struct places places = relocation_places(last->record, last->folder, path);
    const char *old = batch_inputs_keep(last, places.old),
               *moved = batch_inputs_keep(last, places.moved);
    OWNED char *first = realpath(old, NULL), *second = realpath(moved, NULL);
    const char *found = first ? old : second ? moved : NULL;
    *rival =
        first && second && strcmp(first, second) != 0 ? from_here(moved) : NULL;
    return found ? from_here(found) : NULL;
}

const char *batch_inputs_find_times(const struct batch_inputs *last,
                                    const char *value, const char **rival)
{
    const char *found = batch_inputs_find(last, value, rival),
               *equals = strchr(value, '=');
    if (found || !equals) {
        return found;
    }
    found = batch_inputs_find(last, equals + 1, rival);
    return found ? batch_inputs_keep(
                       last,
                       text_of("%.*s=%s", (int)(equals - value), value, found))
                 : NULL;
}

const char *batch_inputs_locate(const struct batch_inputs *last,
                                const struct option_row *row, const char *value)
{
    if (!option_names_file(row)) {
        return value;
    }
    bool may_be_time = row->value[0] == '[';
    const char *rival,
        *found = may_be_time ? batch_inputs_find_times(last, value, &rival)
                             : batch_inputs_find(last, value, &rival);
    const char *when = strchr(value, '=') ? strchr(value, '=') + 1 : value;
    bool is_time = may_be_time && records_is_time(when);
    if (found && !(rival && last->is_regrade)) {
        return found;
    }
    if (!last->is_regrade || (!found && is_time)) {
        return value;
    }
    const char *option = row == impl_option ? "SUBMISSIONS" : row->name;
    if (found) {
        complain("%s was moved or copied, so its %s may be %s or %s; give the "
                 "whole command once, without --again",
                 last->folder, option, found, rival);
    } else if (strcmp(option, "--extensions") == 0) {
        complain(
            "%s was graded in %s with --extensions %s, which is gone; "
            "restore it, or to withdraw its rows, write only name,days into it",
            last->folder, member_text(last->record, "directory"), value);
    } else {
        complain("%s was graded in %s with %s %s, which is gone; restore it, "
                 "or give %s again",
                 last->folder, member_text(last->record, "directory"), option,
                 value, option);
    }
    return NULL;
}

static bool is_copy_of_grades(const struct batch_inputs *last,
                              const json_t *pair)
{
    const char *rival, *value = out_folder_value(pair, "--submitted");
    value = value ? value : out_folder_value(pair, "--extensions");
    const char *found =
        value ? batch_inputs_find_times(last, value, &rival) : NULL;
    if (!found) {
        return false;
    }

    struct submitted split = records_split_submitted(found);
    bool is = !text_ends_with(split.when, ".json") &&
              staff_tables_are_grades(split.when);
    free(split.part);
    return is;
}

/* A copy of grades.csv, under any name, was a link too. */
bool batch_inputs_have_link(const struct batch_inputs *last)
{
    bool has = out_folder_has_link(last->record);
    bool is_old = !json_object_get(last->record, "inputs");
    for (size_t i = 0; is_old && member_at(last->record, "options", i); i++) {
        has |= is_copy_of_grades(last, member_at(last->record, "options", i));
    }
    return has;
}
