/* front.c - the page of the playground, with its stories.
 * Layer: tester/debug/playground. See front.h. */
#include "tester/debug/playground/front.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/debug/view/page.h"
#include "tester/debug/view/quote.h"
#include "tester/run/setup/from_source.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

#define STORY(name)                                                            \
    ".incbin \"tester/debug/playground/stories/" name ".json\"\n"
#define NEXT(name) ".ascii \",\"\n" STORY(name)
#define RECORDING(name)                                                        \
    ".asciz \"" name "\"\n"                                                    \
    ".incbin \"tester/debug/playground/recordings/" name ".json\"\n.byte 0\n"
/* clang-format off */
__asm__(".pushsection .rodata\n"
        "front_stories:\n" STORY("election") NEXT("split-vote")
        NEXT("minority-leader") NEXT("log-repair") NEXT("stale-candidate")
        NEXT("shorter-log")
        NEXT("figure-8") NEXT("saved-vote") NEXT("snapshot")
        NEXT("chain-partition") NEXT("lost-reply") NEXT("deposed-leader")
        NEXT("shard-move")
        ".byte 0\n"
        "front_recordings:\n" RECORDING("split-vote")
        RECORDING("stale-candidate") RECORDING("figure-8")
        RECORDING("saved-vote") RECORDING("snapshot")
        ".byte 0\n"
        ".popsection");
/* clang-format on */
extern const char front_stories[];
/* Pairs of strings, up to an empty one: a name, and the page's data as a JSON
 * object. tools/site/story.py records them. */
extern const char front_recordings[];

char *front_page(const char *impl, const struct scenario *first)
{
    char *members, *text = first ? scenario_text(first) : NULL;
    size_t size;
    FILE *to = text_stream(&members, &size);
    fprintf(to, "\"stories\":[%s],\"compiles\":%d", front_stories,
            impl && from_source_applies(impl));
    quote_member("impl", impl, SIZE_MAX, to);
    quote_member("first", text, SIZE_MAX, to);
    int closed = fclose(to);
    LAB_ASSERT(closed == 0);
    char *page = page_live(members, size);
    free(members);
    free(text);
    return page;
}

char *front_recording(const char *name)
{
    char *page = NULL, *names = NULL;
    for (const char *at = front_recordings; *at != '\0' && !page;) {
        const char *data = at + strlen(at) + 1;
        if (strcmp(at, name) == 0) {
            page = page_live(data + 1, (size_t)(strrchr(data, '}') - data) - 1);
        }
        text_add(&names, " %s", at);
        at = data + strlen(data) + 1;
    }
    if (!page) {
        complain("there is no recording of a story '%s'; choose one of:%s",
                 name, names);
    }
    free(names);
    return page;
}
