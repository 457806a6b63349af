/* event_value.h - the :value of an event, as a model sees it.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_EVENT_VALUE_H
#define LINCHECK_EVENT_VALUE_H

#include "lincheck/events.h"
#include "lincheck/model.h"
#include "lincheck/types.h"

/* Borrowed from the event. NULL: nil. */
struct taken {
    const struct bytes *value, *expected;
    uint32_t forms; /* as in struct lin_op */
};

/* types_take() for a plain value or a keyword. */
struct bytes event_typed(const struct reader *reader, enum value_role role,
                         const struct edn *value, struct scratch *scratch);

/* Take a value of this shape. Return false if it has another one. */
bool event_value_take(const struct reader *reader, struct event *event,
                      enum lin_shape shape, struct taken *taken);

/* Fail with a message: the function `does` ("takes", "returns") this shape. */
bool event_value_refuse(struct reader *reader, const struct event *event,
                        const char *does, enum lin_shape wanted);

#endif
