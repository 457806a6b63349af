/* lincheck.c - a read misses a write that has already returned.
 * Layer: tests. */
#include <stdio.h>

#include "lincheck/lincheck.h"

int main(void)
{
    struct bytes value = bytes_of_text("a");
    struct lin_request write = {.function = LIN_WRITE, .value = &value};
    struct lin_request read = {.at = 2, .function = LIN_READ};
    struct lin_history *history = lin_history_new(&lin_register);
    struct lin_result result;
    lin_return(history, lin_call(history, &write),
               &(struct lin_response){.at = 1});
    lin_return(history, lin_call(history, &read),
               &(struct lin_response){.at = 3});
    lin_check(history, &lin_default_options, &result);
    puts(lin_verdict_text(result.verdict));
    lin_result_release(&result);
    lin_history_free(history);
    return 0;
}
