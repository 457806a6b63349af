/* passages.c - an explanation as it is shown, on a terminal or on a page.
 * Layer: tester/debug/view. See passages.h. */
#include "tester/debug/view/passages.h"

#include <stdlib.h>

#include "base/assert.h"
#include "tester/debug/view/quote.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

void passages_open(struct passages *all)
{
    *all = (struct passages){.count = 0};
    all->stream = text_stream(&all->text, &all->size);
}

void passages_close(struct passages *all)
{
    fclose(all->stream);
    free(all->text);
    free(all->at);
    free(all->quoted);
}

const char *passages_text(struct passages *all)
{
    int flushed = fflush(all->stream);
    LAB_ASSERT(flushed == 0);
    return all->text;
}

FILE *passage_begin(struct passages *all, enum passage_kind kind)
{
    passages_text(all);
    all->at = lab_xrealloc(all->at, (all->count + 1) * sizeof(*all->at));
    all->at[all->count++] = (struct passage){kind, all->size};
    return all->stream;
}

static struct bytes text_of_passage(struct passages *all, size_t number)
{
    const char *text = passages_text(all);
    size_t begin = all->at[number].begin;
    size_t end =
        number + 1 < all->count ? all->at[number + 1].begin : all->size;
    return bytes_of(text + begin, end - begin);
}

void passages_note_quote(struct passages *all, struct quoted_lines quoted)
{
    *APPEND_TO(all->quoted, all->quoted_count) = quoted;
}

void passages_add(struct passages *all, struct passages *other)
{
    for (size_t i = 0; i < other->quoted_count; i++) {
        passages_note_quote(all, other->quoted[i]);
    }

    for (size_t i = 0; i < other->count; i++) {
        struct bytes text = text_of_passage(other, i);
        fprintf(passage_begin(all, other->at[i].kind), "%.*s", (int)text.size,
                (const char *)text.data);
    }
}

void passages_write(struct passages *all, FILE *to)
{
    static const char *const kinds[PASSAGE_KINDS] = {
        [PASSAGE_FAILURE] = "failure",
        [PASSAGE_PROSE] = "prose",
        [PASSAGE_LISTING] = "listing"};
    const char *comma = "";

    putc('[', to);
    for (size_t i = 0; i < all->count; i++) {
        struct bytes text = text_of_passage(all, i);
        if (text.size > 0) {
            fprintf(to, "%s[\"%s\",", comma, kinds[all->at[i].kind]);
            quote_bytes(text, to);
            putc(']', to);
            comma = ",";
        }
    }
    putc(']', to);
}
