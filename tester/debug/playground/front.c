/* front.c - the page of the playground, with its stories.
 * Layer: tester/debug/playground. See front.h. */
#include "tester/debug/playground/front.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/debug/view/page.h"
#include "tester/debug/view/quote.h"
#include "tester/run/setup/from_source.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* tools/stories.py makes the second file from the first, and from stories/. */
static const char front_lectures[] = {
#embed "lectures.json" suffix(, )
    '\0'};
static const char front_recordings[] = {
#embed "recordings.json" suffix(, )
    '\0'};

char *front_page(const char *impl, const struct scenario *first)
{
    char *members, *text = first ? scenario_text(first) : NULL;
    size_t size;
    FILE *to = text_stream(&members, &size);
    fprintf(to, "\"live\":true,\"lectures\":%s,\"compiles\":%d",
            front_recordings, impl && from_source_applies(impl));
    quote_member("impl", impl, SIZE_MAX, to);
    quote_member("first", text, SIZE_MAX, to);
    int closed = fclose(to);
    LAB_ASSERT(closed == 0);
    char *page = page_live(members, size);
    free(members);
    free(text);
    return page;
}

/* False: one line lists the names that exist. */
static bool check_story(const char *name)
{
    json_t *lectures = json_loads(front_lectures, 0, NULL), *lecture, *story;
    OWNED char *names = NULL;
    size_t i, k;
    bool exists = false;
    LAB_ASSERT(lectures);

    json_array_foreach(lectures, i, lecture)
    {
        json_array_foreach(json_object_get(lecture, "stories"), k, story)
        {
            exists |= strcmp(json_string_value(story), name) == 0;
            text_add(&names, " %s", json_string_value(story));
        }
    }
    if (!exists) {
        complain("there is no recording of a story '%s'; choose one of:%s",
                 name, names);
    }

    json_decref(lectures);
    return exists;
}

char *front_recording(const char *name)
{
    if (!check_story(name)) {
        return NULL;
    }

    OWNED char *members =
        text_of("\"opens\":\"%s\",\"lectures\":%s", name, front_recordings);
    return page_live(members, strlen(members));
}
