/* fault_values.c - parses the values of the fault options.
 * Layer: tester/cluster/scenario/timed. See fault_values.h. */
#include "tester/cluster/scenario/timed/fault_values.h"

#include <string.h>

#include "tester/cluster/scenario/format/aliases.h"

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

const char *parse_interval(const char *text, bool in_bytes, int *interval)
{
    enum { INTERVAL_MOST = 100000 };
    int64_t number = 0;
    bool is_valid =
        take_word(&text, "none") || (take_whole(&text, &number) && number > 0 &&
                                     take_word(&text, "B") == in_bytes);

    if (!is_valid || *text != '\0' || number > INTERVAL_MOST) {
        return in_bytes ? "a service takes snapshots by the size of its state; "
                          "write 1B to 100000B, or none"
                        : "write the entries between snapshots, from 1 to "
                          "100000, or none";
    }
    *interval = (int)number;
    return NULL;
}

/* ---- Servers -------------------------------------------------------------*/

static const char no_server[] =
    "name servers by number, or as leader, old-leader, follower, follower2, "
    "followers or all, with commas between them";

/* Return the longest alias that begins here, or -1. */
static int take_alias(const char **at)
{
    for (size_t length = strnlen(*at, SCENARIO_NAME_BYTES); length > 0;
         length--) {
        int alias = alias_of(*at, length);
        if (alias >= 0) {
            *at += length;
            return alias;
        }
    }
    return -1;
}

static const char *take_server(const char **at, int servers, uint32_t *set)
{
    static const char too_few[] =
        "the cluster has too few followers; name others, or raise --servers";
    int64_t number;

    if (take_word(at, "all")) {
        *set |= (UINT32_C(1) << servers) - 1;
        return NULL;
    }
    if (take_word(at, "followers")) {
        *set |= alias_followers(servers);
        return servers > 1 ? NULL : too_few;
    }
    if (take_whole(at, &number)) {
        /* NOLINTNEXTLINE(*.BitwiseShift): there are fewer than 32 servers */
        *set |= number < servers ? UINT32_C(1) << number : 0;
        return number < servers ? NULL
                                : "there is no such server, as they count from "
                                  "0; name another, or raise --servers";
    }

    int alias = take_alias(at);
    if (alias < 0) {
        return no_server;
    }
    *set |= UINT32_C(1) << alias;
    return alias_exists(alias, servers) ? NULL : too_few;
}

static const char *take_servers(const char **at, int servers, uint32_t *set)
{
    const char *wrong;
    *set = 0;
    do {
        wrong = take_server(at, servers, set);
    } while (!wrong && take_word(at, ","));
    return wrong;
}

const char *parse_servers(const char *text, int servers, uint32_t *set)
{
    const char *wrong = take_servers(&text, servers, set);
    if (wrong) {
        return wrong;
    }
    return *text != '\0' || (*set >> ALIAS_OTHERS & 1) ? no_server : NULL;
}

const char *parse_links(const char *text, int servers,
                        struct named_links *links)
{
    static const char no_link[] = "write leader-follower for both directions, "
                                  "or leader-to-follower for one";
    const char *wrong = take_servers(&text, servers, &links->from);
    if (wrong || !take_word(&text, "-")) {
        return wrong ? wrong : no_link;
    }

    links->both = !take_word(&text, "to-");
    wrong = take_servers(&text, servers, &links->to);
    if (wrong || *text != '\0') {
        return wrong ? wrong : no_link;
    }

    uint32_t ends = links->from | links->to;
    uint32_t all = (UINT32_C(1) << servers) - 1;
    bool lacks_others = (ends >> ALIAS_OTHERS & 1) && (ends & all) == all;
    return servers == 1 || (ends & (ends - 1)) == 0 || lacks_others
               ? "a link joins two servers; name different ones"
               : NULL;
}
