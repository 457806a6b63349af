/* rows_history.c - fills a sheet from a history.
 * Layer: tester/debug/view. See rows.h. */
#include "tester/debug/view/rows.h"

#include <stdlib.h>

#include "base/owned.h"
#include "lincheck/explain.h"
#include "tester/cluster/harness/roles.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/quote.h"

static struct row *add_op(struct view_sheet *sheet,
                          const struct lin_history *history, size_t op,
                          int first_lane, int64_t unit)
{
    char text[VIEW_WORDS_BYTES];
    struct row row = {.kind = ROW_OP};
    struct bytes key;
    uint32_t client;
    int64_t call, ret;
    if (!lin_op_origin(history, op, &client, &key)) {
        return NULL;
    }
    bool versioned = lin_history_model(history) == &lin_versioned;
    row.number[3] =
        role_info(versioned ? ROLE_SHARDKV1 : ROLE_SHARDKV)->shard_of(key);
    key.size = key.size < sizeof(text) ? key.size : sizeof(text);
    quote_bytes(key, sheet_draft(sheet));
    row.item[1] = sheet_item(sheet, NULL);
    lin_op_brief(history, op, text, sizeof(text));
    row.item[0] = sheet_text(sheet, text);
    if (lin_op_times(history, op, &call, &ret)) {
        row.number[0] =
            (int64_t)((uint64_t)(ret / unit) - (uint64_t)(call / unit) + 1);
    }
    row.rank = row.number[0] ? RANK_DATA : RANK_OUTLINE; /* it may be stuck */
    row.at = call / unit;
    row.lane = (int64_t)client + first_lane;
    return sheet_add(sheet, row);
}

void rows_of_history(struct view_sheet *sheet,
                     const struct lin_history *history,
                     const struct lin_result *result, int first_lane,
                     int64_t unit)
{
    size_t count = lin_op_count(history);
    int64_t first = INT64_MAX;
    OWNED struct row **rows = lab_xcalloc(count + 1, sizeof(rows[0]));
    for (size_t op = 0; op < count; op++) {
        rows[op] = add_op(sheet, history, op, first_lane, unit);
    }
    for (size_t k = 0; k < result->key_count; k++) {
        const struct lin_key_result *key = &result->keys[k];
        if (key->verdict != LIN_NOT_LINEARIZABLE) {
            continue;
        }
        for (size_t i = 0; i < key->prefix_count; i++) {
            rows[key->prefix[i]]->number[1] = (int64_t)i + 1;
        }
        struct row *blocked = rows[key->blocked];
        blocked->number[2] = true;
        blocked->rank = RANK_OUTLINE;
        first = blocked->at < first ? blocked->at : first;
        sheet->focus = first;
    }
}
