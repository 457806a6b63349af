/* sheet.c - what a page knows of one run, and what it leaves out.
 * Layer: tester/debug/view. See sheet.h. */
#include "tester/debug/view/sheet.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/debug/view/quote.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

enum { TEXT_MOST = 300, ENTRIES_MOST = 1000 /* of the end of a log */ };

struct row *sheet_add(struct view_sheet *sheet, struct row row)
{
    struct row *kept = lab_xmalloc(sizeof(*kept));
    *kept = row;
    kept->serial = sheet->count;
    *APPEND_TO(sheet->rows, sheet->count) = kept;
    return kept;
}

FILE *sheet_draft(struct view_sheet *sheet)
{
    if (!sheet->draft) {
        sheet->draft = text_stream(&sheet->text, &sheet->size);
    }
    rewind(sheet->draft);
    return sheet->draft;
}

struct view_item *sheet_item(struct view_sheet *sheet, struct view_item *needs)
{
    fprintf(sheet->draft, ",%zu", needs ? needs->number : 0);
    fflush(sheet->draft);
    struct view_item *item =
        map_at(&sheet->items, bytes_of(sheet->text, sheet->size),
               sizeof(*item) + sheet->size + 1);
    if (item->number == 0) {
        item->number = ++sheet->item_count;
        item->needs = needs;
        memcpy(item->json, sheet->text, sheet->size);
    }
    return item;
}

struct view_item *sheet_text(struct view_sheet *sheet, const char *text)
{
    quote_text(text, TEXT_MOST, sheet_draft(sheet));
    return sheet_item(sheet, NULL);
}

/* ---- Writing -------------------------------------------------------------*/

/* Which rows are written: those within a distance, counted in rows. */
struct choice {
    size_t focus, distance;
};

/* To a row of a higher rank, a distance seems so many times as long. */
enum { WEIGHT_MOST = 8192 };

static bool is_chosen(const struct view_sheet *sheet, struct choice choice,
                      size_t i)
{
    static const size_t weights[RANKS] = {1, 256, 1024, WEIGHT_MOST};
    size_t to_focus = i < choice.focus ? choice.focus - i : i - choice.focus;
    size_t to_end = sheet->count - i;
    return (to_focus < to_end ? to_focus : to_end) *
               weights[sheet->rows[i]->rank] <=
           choice.distance;
}

/* [kind, rank, time since the row before, lane, [items], numbers...], without
 * zeros at the ends. */
static void write_row(const struct row *row, int64_t before, FILE *to)
{
    int numbers = ROW_NUMBERS;
    fprintf(to, "[%d,%d,%" PRId64 ",%" PRId64 ",[", row->kind, row->rank,
            (int64_t)((uint64_t)row->at - (uint64_t)before), row->lane);
    for (int i = 0; i < ROW_ITEMS && row->item[i]; i++) {
        fprintf(to, "%s%zu", i > 0 ? "," : "", row->item[i]->number);
    }
    putc(']', to);
    while (numbers > 0 && row->number[numbers - 1] == 0) {
        numbers--;
    }
    for (int i = 0; i < numbers; i++) {
        fprintf(to, ",%" PRId64, row->number[i]);
    }
    putc(']', to);
}

/* [number, value, the item that it needs, index] for each that is new. */
static void write_items(struct view_item *item, unsigned pass, FILE *to)
{
    for (unsigned reach = ENTRIES_MOST; item && item->pass != pass && reach > 0;
         item = item->needs, reach--) {
        item->pass = pass;
        fprintf(to, ",[%zu,%s", item->number, item->json);
        if (item->index && *item->index != UINT64_MAX) {
            fprintf(to, ",%" PRIu64, *item->index);
        }
        putc(']', to);
    }
}

/* Write the chosen rows to the draft. False: they do not fit. */
static bool try_choice(struct view_sheet *sheet, struct choice choice,
                       size_t budget)
{
    FILE *to = sheet_draft(sheet);
    size_t left_out[RANKS] = {[RANK_DULL] = sheet->unread};
    const struct row *before = NULL;
    bool in_gap = false;
    sheet->pass++;
    fputs(",\n\"rows\":[", to);
    for (size_t i = 0; i < sheet->count; i++) {
        struct row row = *sheet->rows[i];
        bool chosen = is_chosen(sheet, choice, i), was_in_gap = in_gap;
        left_out[row.rank] += !chosen;
        in_gap = row.rank == RANK_DATA ? !chosen : in_gap;
        if (in_gap && !was_in_gap) {
            row = (struct row){.kind = ROW_GAP, .at = row.at, .lane = -1};
        } else if (!chosen) {
            continue;
        }
        fputs(before ? "," : "", to);
        write_row(&row, before ? before->at : 0, to);
        before = sheet->rows[i];
        if ((size_t)ftell(to) > budget && choice.distance > 0) {
            return false;
        }
    }
    fputs("],\n\"items\":[[0]", to);
    for (size_t i = 0; i < sheet->count; i++) {
        for (int k = 0; k < ROW_ITEMS && is_chosen(sheet, choice, i); k++) {
            write_items(sheet->rows[i]->item[k], sheet->pass, to);
        }
    }
    for (int rank = 0; rank < RANKS; rank++) {
        fprintf(to, "%s%zu", rank ? "," : "],\n\"left_out\":[", left_out[rank]);
    }
    putc(']', to);
    fflush(to);
    return sheet->size <= budget;
}

static int by_time(const void *first, const void *second)
{
    const struct row *a = *(struct row *const *)first;
    const struct row *b = *(struct row *const *)second;
    return a->at != b->at ? (a->at > b->at) - (a->at < b->at)
                          : (a->serial > b->serial) - (a->serial < b->serial);
}

void sheet_write(struct view_sheet *sheet, size_t budget, FILE *to)
{
    struct choice choice = {.distance = sheet->count * WEIGHT_MOST};
    if (sheet->count > 0) {
        qsort(sheet->rows, sheet->count, sizeof(sheet->rows[0]), by_time);
    }
    while (choice.focus < sheet->count &&
           sheet->rows[choice.focus]->at < sheet->focus) {
        choice.focus++;
    }
    while (!try_choice(sheet, choice, budget) && choice.distance > 0) {
        choice.distance /= 2;
    }
    fwrite(sheet->text, 1, sheet->size, to);
}

void sheet_release(struct view_sheet *sheet)
{
    for (size_t i = 0; i < sheet->count; i++) {
        free(sheet->rows[i]);
    }
    free(sheet->rows);
    map_free(&sheet->items);
    if (sheet->draft) {
        fclose(sheet->draft);
    }
    free(sheet->text);
}
