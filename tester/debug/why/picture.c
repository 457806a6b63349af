/* picture.c - the page of `why`, which has room for all of the evidence.
 * Layer: tester/debug/why. See picture.h. */
#include "tester/debug/why/picture.h"

/* The screen's first item about a wrong moment; NULL: it has none. */
static const struct item *first_moment(const struct explanation *explanation)
{
    for (size_t i = 0; i < explanation->item_count; i++) {
        const struct item *item = &explanation->items[i];
        if (item->has_time && item->part == WENT_WRONG) {
            return item;
        }
    }
    return NULL;
}

/* The page is the same with and without --verbose. */
static void explain(struct evidence *evidence, enum medium medium,
                    struct passages *to)
{
    enum medium own = evidence->medium;
    evidence->medium = medium;
    evidence_explain(evidence, USUAL_WIDTH, to);
    evidence->medium = own;
}

static void mark_screen(struct evidence *evidence)
{
    struct listed_code *code = &evidence->explanation.code;
    struct passages screen;
    explain(evidence, ON_SCREEN, &screen);

    listed_code_mark(code, screen.quoted, screen.quoted_count);
    passages_close(&screen);
}

/* The picture opens at the forbidden step, or else at that item. */
bool evidence_draw(struct evidence *evidence)
{
    const struct item *item = first_moment(&evidence->explanation);
    struct story *story = &evidence->story;
    struct passages passages;

    evidence->has_picture = true; /* its line takes a row of the screen */
    mark_screen(evidence);
    explain(evidence, ON_PAGE, &passages);

    story->explanation =
        (struct page_explanation){.passages = &passages,
                                  .code = &evidence->explanation.code,
                                  .is_numbered = evidence->steps.count == 0};
    if (item) {
        story->explanation.sentence = item->sentence;
        story->explanation.at = item->at * SIM_US;
        story->explanation.turn = item->turn;
    }

    evidence->has_picture = story_draw(story, evidence->request.stem);
    story->explanation = (struct page_explanation){.passages = NULL};
    passages_close(&passages);
    return evidence->has_picture;
}
