/* linearization.c - checks an inferred order against the definition.
 * Layer: lincheck. It trusts nothing that the inference has found. */
#include "lincheck/linearization.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"
#include "lincheck/model.h"
#include "lincheck/model_registers.h"

static bool responses_fit(const struct lin_history *history,
                          const size_t *order, size_t count)
{
    uint32_t state = history_initial(history);
    for (size_t i = 0; i < count && state != LIN_IMPOSSIBLE; i++) {
        state = history->model->step(history->values, state,
                                     &history->ops[order[i]]);
    }
    return state != LIN_IMPOSSIBLE;
}

bool is_linearization(const struct lin_history *history,
                      const struct numbering *items, const size_t *order,
                      size_t count)
{
    OWNED bool *is_used = lab_xcalloc(items->count + 1, sizeof(*is_used));
    int64_t now = INT64_MIN;
    for (size_t i = 0; i < count; i++) {
        const struct lin_op *op = &history->ops[order[i]];
        uint32_t item = numbering_find(items, (uint32_t)order[i]);
        now = op->call > now ? op->call : now;
        LAB_ASSERT(item != NUMBERING_NONE && !is_used[item] && now <= op->ret);
        is_used[item] = true;
    }
    for (uint32_t i = 0; i < items->count; i++) {
        LAB_ASSERT(is_used[i] ||
                   history->ops[items->values[i]].ret == LIN_OPEN);
    }

    return history->model == &lin_registers
               ? registers_replay(history, order, count)
               : responses_fit(history, order, count);
}
