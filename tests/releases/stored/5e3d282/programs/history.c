/* A stale read. With lin_answer for lin_response it builds with 5b08f65. */
#include "lincheck/lincheck.h"

int main(void)
{
    struct bytes a = bytes_of_text("a"), empty = bytes_of_text("");
    struct lin_history *h = lin_history_new(&lin_kv);
    struct lin_result result;
    size_t put =
        lin_call(h, &(struct lin_request){
                        .at = 1, .function = LIN_WRITE, .key = a, .value = &a});
    lin_return(h, put, &(struct lin_response){.at = 2});
    size_t get = lin_call(
        h, &(struct lin_request){.at = 3, .function = LIN_READ, .key = a});
    lin_return(h, get, &(struct lin_response){.at = 4, .value = &empty});
    lin_check(h, &lin_default_options, &result);
    return result.verdict != LIN_NOT_LINEARIZABLE ||
           result.keys[0].blocked != get;
}
