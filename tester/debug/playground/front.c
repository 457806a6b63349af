/* front.c - the page of the playground, with its scripts and stories.
 * Layer: tester/debug/playground. See front.h. */
#include "tester/debug/playground/front.h"

#include <stdlib.h>

#include "base/assert.h"
#include "tester/debug/view/page.h"
#include "tester/debug/view/quote.h"

#define FILE_TEXT(name) ".incbin \"tester/debug/playground/" name "\"\n"
#define STORY(name)     FILE_TEXT("stories/" name ".json") ".ascii \",\"\n"
/* clang-format off */
__asm__(".pushsection .rodata\n"
        "front_html:\n" FILE_TEXT("play.html") ".byte 0\n"
        "front_style:\n" FILE_TEXT("play.css") ".byte 0\n"
        "front_scripts:\n" ".ascii \"const STORIES = [\"\n"
        STORY("election") STORY("split-vote") STORY("minority-leader")
        STORY("log-repair") STORY("figure-8") STORY("snapshot")
        STORY("chain-partition")
        ".ascii \"];\"\n"
        FILE_TEXT("moment.js") FILE_TEXT("film.js")
        FILE_TEXT("session.js") FILE_TEXT("player.js") FILE_TEXT("timers.js")
        FILE_TEXT("controls.js") FILE_TEXT("messages.js") FILE_TEXT("stage.js")
        FILE_TEXT("logs.js") FILE_TEXT("clerks.js") FILE_TEXT("caption.js")
        FILE_TEXT("play.js") ".byte 0\n"
        ".popsection");
/* clang-format on */
extern const char front_html[], front_style[], front_scripts[];

static FILE *open_text(char **text, size_t *size)
{
    FILE *to = open_memstream(text, size);
    LAB_ASSERT(to); /* like lab_xmalloc() */
    return to;
}

static void close_text(FILE *to)
{
    int closed = fclose(to);
    LAB_ASSERT(closed == 0);
}

char *front_page(const char *impl, const struct scenario *first)
{
    static const struct page_frame frame = {front_html, front_style,
                                            front_scripts};
    char *members, *page, *text = first ? scenario_text(first) : NULL;
    size_t size;
    FILE *to = open_text(&members, &size);
    fputs("\"impl\":", to);
    quote_text(impl, SIZE_MAX, to);
    fputs(",\"first\":", to);
    quote_text(text, SIZE_MAX, to);
    close_text(to);
    to = open_text(&page, &size);
    page_write_frame(&frame, members, to);
    close_text(to);
    free(members);
    free(text);
    return page;
}
