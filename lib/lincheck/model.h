/* model.h - a sequential specification: what one copy of the data does, for one
 * key.
 * Layer: lincheck, internal.
 *
 * A model is a few pure functions over states, which are numbers of values.h.
 * To add one: write its functions in model_NAME.c, declare it in lincheck.h,
 * name it in model.c. lincheck/README.md shows one in full. */
#ifndef LINCHECK_MODEL_H
#define LINCHECK_MODEL_H

#include "lincheck/history.h"

#define LIN_IMPOSSIBLE UINT32_MAX

/* Answers of needs() and leaves() that are no state. */
#define LIN_ANY    (UINT32_MAX - 1)
#define LIN_UNSURE (UINT32_MAX - 2)

/* What a value of a function consists of. */
enum lin_shape {
    LIN_NOTHING,
    LIN_PLAIN,  /* nil, a text or a number */
    LIN_CHANGE, /* expected and new value */
    LIN_COUNT,  /* a whole number */
    LIN_LIST,   /* plain values: list.h */
    LIN_STEPS,  /* a list of "r", "w" or "a", register, value, and so on */
};

struct lin_signature {
    const char *name; /* in files; NULL: the model has no such function */
    enum lin_shape takes, returns;
    bool has_outcomes; /* can the response be a mismatch or a maybe? */
};

struct lin_model {
    const char *name;
    struct lin_signature functions[LIN_FUNCTION_COUNT];
    uint32_t nil;     /* VALUE_...: what NULL as a value means */
    bool needs_key;   /* in files; false: without keys there is one object */
    bool holds_value; /* lin_set_initial() may give it a value */

    /* Return the state that holds this initial value; NULL: it is the value. */
    uint32_t (*holding)(struct values *values, uint32_t value);

    /* Return the state before the first operation; NULL: nil. */
    uint32_t (*initial)(struct values *values);

    /* Execute the operation in this state. Return the state after it, or
     * LIN_IMPOSSIBLE if its response would have been another. An open
     * operation has outcome LIN_OK; the search uses it only where it changes
     * the state. */
    uint32_t (*step)(struct values *values, uint32_t state,
                     const struct lin_op *op);

    /* Does the operation change no state? If in doubt, false. */
    bool (*is_pure)(const struct lin_op *op);

    /* For look-ahead; NULL: not known. From this state, can operations that do
     * not overwrite lead to one in which the read has this response? May be
     * wrongly true, never wrongly false. Needs overwrites(). */
    bool (*may_reach)(struct values *values, uint32_t state,
                      const struct lin_op *read);

    /* Is the state after the operation independent of the state before it? For
     * may_reach() and explanations; NULL: not known. */
    bool (*overwrites)(const struct lin_op *op);

    /* What the search can know of an operation without a state. Both or
     * neither; NULL: nothing.
     *
     * needs: the only state in which it has its response. LIN_ANY: it can be
     * executed in any state, and neither response nor state after it depend on
     * that one. Else LIN_UNSURE.
     * leaves: the only state that it leaves if it changes the state; else
     * LIN_UNSURE. Not called for pure operations. */
    uint32_t (*needs)(struct values *values, const struct lin_op *op);
    uint32_t (*leaves)(struct values *values, const struct lin_op *op);

    /* Split a state into version and value; NULL: a state is a value. */
    void (*split)(struct values *values, uint32_t state, uint64_t *version,
                  uint32_t *value);

    /* Could the read's response come, in whole or in part, from this
     * operation? For explanations; NULL: not known. */
    bool (*could_give)(struct values *values, const struct lin_op *op,
                       const struct lin_op *read);
};

/* All models, then NULL. Events are of the first one that can read them. */
extern const struct lin_model *const lin_models[];

/* Return the signature of an operation of this model. */
static inline const struct lin_signature *
signature_of(const struct lin_model *model, const struct lin_op *op)
{
    return &model->functions[op->function];
}

/* Does the model keep nil as "", although a file means two values by them? In
 * a key/value store, a missing key reads as "" by definition. */
static inline bool lin_tells_empty_from_nil(const struct lin_model *model)
{
    return model->nil == VALUE_EMPTY && !model->needs_key;
}

/* Return the shape in which to show a state. */
static inline enum lin_shape lin_state_shape(const struct lin_model *model)
{
    return model == &lin_queue || model == &lin_registers
               ? LIN_LIST
               : model->functions[LIN_READ].returns;
}

/* Find the function of the model with that name. Return false if there is
 * none. */
bool lin_function_named(const struct lin_model *model, struct bytes name,
                        enum lin_function *function);

#endif
