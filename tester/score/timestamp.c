/* timestamp.c - dates with time and zone.
 * Layer: tester/score. See timestamp.h. */
#include "tester/score/timestamp.h"

#include <string.h>

bool timestamp_read(const char *text, time_t *when)
{
    struct tm date = {0}, zone = {0};
    const char *at = strptime(text, "%Y-%m-%d", &date);
    at =
        at && (*at == 'T' || *at == ' ') ? strptime(at + 1, "%T", &date) : NULL;
    if (at && *at == '.') {
        at += 1 + strspn(at + 1, "0123456789");
    }
    at = at ? strptime(at, "%z", &zone) : NULL;
    int day = date.tm_mday; /* timegm() moves 30 February into March */
    *when = timegm(&date) - zone.tm_gmtoff;
    return at && *at == '\0' && date.tm_mday == day && *when > 0;
}

const char *timestamp_text(time_t when)
{
    static char text[32];
    struct tm date;
    strftime(text, sizeof(text), "%FT%TZ", gmtime_r(&when, &date));
    return when != 0 ? text : "";
}
