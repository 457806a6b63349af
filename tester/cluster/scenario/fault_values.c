/* fault_values.c - parses the values of the fault options.
 * Layer: tester/cluster/scenario. See fault_values.h. */
#include "tester/cluster/scenario/fault_values.h"

#include <string.h>

/* A number is held in millionths, and its whole part stops growing at a value
 * that every caller refuses. */
enum { ONE = 1000000, WHOLE_MOST = 100000000 };

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* Each of these advances *at past what it has recognized. */

static bool take_word(const char **at, const char *word)
{
    bool is_there = strncmp(*at, word, strlen(word)) == 0;
    *at += is_there ? strlen(word) : 0;
    return is_there;
}

static bool take_whole(const char **at, int64_t *whole)
{
    const char *first = *at;
    for (*whole = 0; is_digit(**at); ++*at) {
        *whole = *whole < WHOLE_MOST ? 10 * *whole + (**at - '0') : *whole;
    }
    return *at > first;
}

/* A digit beyond the sixth place makes the result odd. Callers then find it too
 * precise, as they would the exact value. */
static bool take_decimal(const char **at, int64_t *millionths)
{
    bool has_digits = take_whole(at, millionths);
    *millionths *= ONE;
    if (!take_word(at, ".")) {
        return has_digits;
    }

    has_digits = is_digit(**at);
    for (int64_t place = ONE / 10; is_digit(**at); ++*at, place /= 10) {
        *millionths += place * (**at - '0');
        *millionths |= place == 0 && **at != '0';
    }
    return has_digits;
}

/* Return its length in milliseconds; 0: there is no unit. */
static int64_t take_unit(const char **at)
{
    if (take_word(at, "ms")) {
        return 1;
    }
    return take_word(at, "s") ? 1000 : 0;
}

const char *parse_share(const char *text, int *per_1000)
{
    int64_t number;
    bool is_number = take_decimal(&text, &number);
    int64_t all = take_word(&text, "%") ? 100 * ONE : ONE;

    if (!is_number || *text != '\0' || number > all) {
        return "must be from 0% to 100%, or from 0 to 1; write 20% or 0.2";
    }
    if (number % (all / 1000) != 0) {
        return "is too precise; round it to a multiple of 0.1%";
    }

    *per_1000 = (int)(number / (all / 1000));
    return NULL;
}

const char *parse_times(const char *text, struct time_range *range)
{
    int64_t first;
    bool is_number = take_decimal(&text, &first);
    int64_t first_unit = take_unit(&text);

    int64_t last = first, last_unit = first_unit;
    range->has_end = take_word(&text, "-");
    if (range->has_end) {
        is_number &= take_decimal(&text, &last);
        last_unit = take_unit(&text);
    }

    if (!is_number || *text != '\0') {
        return "write a time as 2s or 500ms, and a range as 2s-5s or 5-50ms";
    }
    if (last_unit == 0) {
        return "a time needs a unit; add ms or s";
    }

    first *= first_unit ? first_unit : last_unit;
    last *= last_unit;
    if (first % ONE != 0 || last % ONE != 0) {
        return "is too precise; round it to whole milliseconds";
    }
    if (last < first) {
        return "the range ends before it starts; put the smaller time first";
    }

    range->first_ms = first / ONE;
    range->last_ms = last / ONE;
    return NULL;
}

const char *parse_timed_servers(const char *text, struct timed_servers *to)
{
    static const char malformed[] =
        "must be servers and times, such as 0,1@2s-5s or leader@2s";
    *to = (struct timed_servers){.servers = 0};

    do {
        int64_t server;
        if (take_word(&text, "leader")) {
            to->leader = true;
        } else if (take_whole(&text, &server)) {
            to->servers |= UINT32_C(1) << (server < 31 ? server : 31);
        } else {
            return malformed;
        }
    } while (take_word(&text, ","));

    if (take_word(&text, "@")) {
        return parse_times(text, &to->when);
    }
    return *text == '\0' ? NULL : malformed;
}
