/* model_registers.h - what the model of transactions offers beyond model.h.
 * Layer: lincheck, internal. Names and values are escaped as in list.h. */
#ifndef LINCHECK_MODEL_REGISTERS_H
#define LINCHECK_MODEL_REGISTERS_H

#include "lincheck/history.h"

/* With an initial value a read of nil fits any: see lin_set_initial(). */
static inline bool registers_fits_any(bool has_initial, struct bytes read)
{
    return has_initial && read.size == 0;
}

/* Return the value of a register in a state, and that of one that nobody wrote.
 * Both are borrowed. */
struct bytes registers_value(struct bytes state, struct bytes name);
struct bytes registers_initial(const struct lin_history *history);

/* Execute these operations from the initial state, as the model's step() would,
 * but without building the states in between. Do all reads fit? */
bool registers_replay(const struct lin_history *history, const size_t *order,
                      size_t count);

/* Return the state after their writes, whatever they have read. */
uint32_t registers_state_after(const struct lin_history *history,
                               const size_t *order, size_t count);

#endif
