/* model.c - the list of models.
 * Layer: lincheck. */
#include "lincheck/model.h"

#include <string.h>

#include "base/assert.h"

const struct lin_model *const lin_models[] = {
    &lin_register, &lin_kv,        &lin_versioned, &lin_mutex,
    &lin_lock,     &lin_queue,     &lin_list,      &lin_set,
    &lin_counter,  &lin_registers, NULL,
};

const struct lin_model *lin_model_named(const char *name)
{
    for (size_t i = 0; lin_models[i]; i++) {
        if (strcmp(lin_models[i]->name, name) == 0) {
            return lin_models[i];
        }
    }
    return NULL;
}

const char *lin_model_name(const struct lin_model *model)
{
    return model->name;
}

bool lin_model_has(const struct lin_model *model, enum lin_function function)
{
    LAB_ASSERT(function < LIN_FUNCTION_COUNT);
    return model->functions[function].name != NULL;
}

bool lin_function_named(const struct lin_model *model, struct bytes name,
                        enum lin_function *function)
{
    for (enum lin_function f = LIN_READ; f < LIN_FUNCTION_COUNT; f++) {
        if (lin_model_has(model, f) &&
            bytes_equal(name, bytes_of_text(model->functions[f].name))) {
            *function = f;
            return true;
        }
    }
    return false;
}

bool lin_model_function(const struct lin_model *model, const char *name,
                        enum lin_function *function)
{
    return lin_function_named(model, bytes_of_text(name), function);
}
