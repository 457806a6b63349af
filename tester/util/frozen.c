/* frozen.c - carries the lists of runs through a regrade as text.
 * Layer: tester/util. See frozen.h.
 *
 * A placeholder is a string that begins with a control character, which no
 * other text in a report has (clean_text.h). */
#include "tester/util/frozen.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"

static const char placeholder[] = "\"\\u0001";

static struct bytes *lists;
static size_t list_count;

json_t *frozen_load(const char *text)
{
    /* No string has a raw line break, so the indentation marks both ends. */
    static const char opening[] = "\n   \"runs\": [\n", closing[] = "\n   ]";
    char *rest = NULL;
    size_t size = 0;
    FILE *to = open_memstream(&rest, &size);
    LAB_ASSERT(to);
    for (const char *at, *end; (at = strstr(text, opening)) != NULL &&
                               (end = strstr(at, closing)) != NULL;
         text = end) {
        at = strchr(at, '[');
        end += strlen(closing);
        fprintf(to, "%.*s%s%zu\"", (int)(at - text), text, placeholder,
                list_count);
        lists = lab_xrealloc(lists, (list_count + 1) * sizeof(*lists));
        lists[list_count++] = bytes_of(at, (size_t)(end - at));
    }
    fputs(text, to);
    fclose(to);
    json_t *json = json_loadb(rest, size, 0, NULL);
    free(rest);
    return json;
}

/* Drop the blanks outside strings. */
static void write_compact(struct bytes list, FILE *to)
{
    char *compact = lab_xmalloc(list.size + 1);
    size_t used = 0;
    bool in_string = false, escaped = false;
    for (size_t i = 0; i < list.size; i++) {
        char c = compact[used] = (char)list.data[i];
        in_string ^= c == '"' && !escaped;
        escaped = c == '\\' && !escaped;
        used += in_string || (c != ' ' && c != '\n');
    }
    fwrite(compact, 1, used, to);
    free(compact);
}

char *frozen_dumps(const json_t *json, size_t flags)
{
    char *dumped = json_dumps(json, flags), *text = NULL, *rest = dumped;
    size_t size = 0;
    LAB_ASSERT(dumped);
    if (list_count == 0) {
        return dumped;
    }
    FILE *to = open_memstream(&text, &size);
    LAB_ASSERT(to);
    for (char *at; (at = strstr(rest, placeholder)) != NULL; rest++) {
        fwrite(rest, 1, (size_t)(at - rest), to);
        size_t number = strtoul(at + strlen(placeholder), &rest, 10);
        LAB_ASSERT(number < list_count && *rest == '"');
        if (flags & JSON_COMPACT) {
            write_compact(lists[number], to);
        } else {
            fwrite(lists[number].data, 1, lists[number].size, to);
        }
    }
    fputs(rest, to);
    fclose(to);
    free(dumped);
    return text;
}
