/* timestamp.c - dates with time and zone.
 * Layer: tester/util. See timestamp.h. */
#include "tester/util/timestamp.h"

#include <ctype.h>
#include <jansson.h>
#include <string.h>

#include "tester/util/advice.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum { DAY = 86400 };

static const char malformed[] = "must be " TIMESTAMP_FORM;

/* The flaws of timestamp_only_misfits_zone(). */
static const char skipped[] =
    "was skipped when the clocks changed; write a time before or after that";
static const char wrong_abbreviation[] =
    "has an abbreviation that does not fit the zone on that date; leave it "
    "out, or write an offset such as -05:00";
static const char bare_abbreviation[] =
    "must come with its zone as an offset such as -05:00, because an "
    "abbreviation counts only within a named zone such as America/New_York";

/* Valid until the next call. */
static const char *flaw_with_advice(const char *flaw, enum advice what)
{
    static thread_local char text[256];
    snprintf(text, sizeof(text), "%s %s", flaw, advice_on(what));
    return text;
}

/* Newer Unicode locales put a narrow no-break space before AM and PM. */
static const char *after_blanks(const char *at)
{
    for (;;) {
        at += strspn(at, " \t,");
        if (strncmp(at, "\xe2\x80\xaf", 3) == 0) {
            at += 3;
        } else if (strncmp(at, "\xc2\xa0", 2) == 0) {
            at += 2;
        } else {
            return at;
        }
    }
}

/* Read `least` to `most` digits. NULL: they are not there, or `at` is NULL. */
static const char *read_digits(const char *at, size_t least, size_t most,
                               int *number)
{
    size_t count = 0;
    *number = 0;
    while (at && count < most && isdigit((unsigned char)at[count])) {
        *number = 10 * *number + (at[count++] - '0');
    }
    return at && count >= least ? at + count : NULL;
}

static const char *after(const char *at, const char *characters)
{
    return at && *at != '\0' && strchr(characters, *at) ? at + 1 : NULL;
}

/* Such as 2/1/2027 or 1.2.27. */
static const char *read_ordered_date(const char *at, const char *order,
                                     struct tm *date, const char **flaw)
{
    int first, second, year;
    at = read_digits(at, 1, 2, &first);
    at = read_digits(after(at, "/.-"), 1, 2, &second);
    const char *digits = after(at, "/.-");
    at = read_digits(digits, 2, 4, &year);
    if (!at || at - digits == 3) {
        return NULL;
    }
    /* With two digits for each, even the place of the year is in doubt. */
    if (!order &&
        (year < 100 || (first <= 12 && second <= 12 && first != second))) {
        *flaw = flaw_with_advice("does not say whether the day or the month comes first; add", ADVICE_DATES);
        return NULL;
    }
    bool day_first = order ? order[0] == 'd' : first > 12;
    date->tm_mday = day_first ? first : second;
    date->tm_mon = (day_first ? second : first) - 1;
    date->tm_year = year < 100 ? year + 100 : year - 1900;
    return at;
}

static const char *read_date(const char *text, const char *order,
                             struct tm *date, const char **flaw)
{
    static const char *const forms[] = {"%Y-%m-%d", "%Y/%m/%d",  "%d %b %Y",
                                        "%d-%b-%Y", "%b %d, %Y", "%b %d %Y"};
    const char *weekday = strptime(text, "%a", &(struct tm){0});
    text = after_blanks(weekday ? weekday : text);
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        *date = (struct tm){0};
        const char *at = strptime(text, forms[i], date);
        if (at && date->tm_year > 70 && *at != ':') {
            return at;
        }
    }
    *date = (struct tm){0};
    return read_ordered_date(text, order, date, flaw);
}

static const char *read_clock(const char *at, struct tm *date)
{
    at = after_blanks(at + (*at == 'T'));
    at = after_blanks(strncmp(at, "at ", 3) == 0 ? at + 3 : at);
    at = read_digits(at, 1, 2, &date->tm_hour);
    at = read_digits(after(at, ":"), 1, 2, &date->tm_min);
    if (after(at, ":")) {
        at = read_digits(at + 1, 1, 2, &date->tm_sec);
    }
    if (!at) {
        return NULL;
    }
    at = after_blanks(*at == '.' ? at + 1 + strspn(at + 1, "0123456789") : at);
    if (strncasecmp(at, "am", 2) == 0 || strncasecmp(at, "pm", 2) == 0) {
        if (date->tm_hour < 1 || date->tm_hour > 12) {
            return NULL;
        }
        date->tm_hour = date->tm_hour % 12 + (tolower(*at) == 'p' ? 12 : 0);
        at = after_blanks(at + 2);
    }
    return date->tm_hour < 24 && date->tm_min < 60 && date->tm_sec <= 60 ? at
                                                                         : NULL;
}

static bool read_offset(const char *at, long *seconds)
{
    struct tm zone = {0};
    bool named =
        strncasecmp(at, "UTC", 3) == 0 || strncasecmp(at, "GMT", 3) == 0;
    at += named ? 3 : 0;
    if (!named || *after_blanks(at) != '\0') {
        at = strptime(at, "%z", &zone);
    }
    *seconds = zone.tm_gmtoff;
    return at && *after_blanks(at) == '\0';
}

bool timestamp_zone_exists(const char *zone)
{
    long seconds;
    struct bytes rules = {NULL, 0};
    const char *folder = getenv("TZDIR");
    char *path =
        text_of("%s/%s", folder ? folder : "/usr/share/zoneinfo", zone);
    bool exists = read_offset(zone, &seconds) ||
                  (file_read(path, 1 << 20, &rules) &&
                   strncmp((const char *)rules.data, "TZif", 4) == 0);
    bytes_free(&rules);
    free(path);
    return exists;
}

/* Returns the zone before, for leave_zone(). */
static char *enter_zone(const char *zone)
{
    char *before = getenv("TZ") ? lab_xstrdup(getenv("TZ")) : NULL;
    setenv("TZ", zone, 1);
    tzset();
    return before;
}

static void leave_zone(char *before)
{
    if (before) {
        setenv("TZ", before, 1);
    } else {
        unsetenv("TZ");
    }
    tzset();
    free(before);
}

static long offset_at(time_t when)
{
    struct tm local = {0};
    localtime_r(&when, &local);
    return local.tm_gmtoff;
}

static time_t add_days_in_zone(time_t when, int days, const char *zone)
{
    char *before = enter_zone(zone);
    time_t clock = when + (time_t)days * DAY + offset_at(when);
    /* If the clocks change on that day, the offset after it may not hold yet.
     */
    time_t result = clock - offset_at(clock + DAY);
    if (result + offset_at(result) != clock) {
        result = clock - offset_at(clock - DAY);
    }
    leave_zone(before);
    return result;
}

time_t timestamp_add_days(time_t when, int days, const char *zone)
{
    long offset;
    if (days == 0 || zone[0] == '\0' || read_offset(zone, &offset)) {
        return when + (time_t)days * DAY;
    }

    /* Entering a zone reads its file, and a class asks for the same few days
     * once for each test of each student. */
    static json_t *known;
    known = known ? known : json_object();
    char *question = text_of("%lld %d %s", (long long)when, days, zone);
    if (!json_object_get(known, question)) {
        json_object_set_new_nocheck(
            known, question, json_integer(add_days_in_zone(when, days, zone)));
    }

    time_t result = json_integer_value(json_object_get(known, question));
    free(question);
    return result;
}

/* Try the offsets that the zone has a day earlier and a day later. */
static const char *in_named_zone(time_t clock, const char *zone,
                                 const char *abbreviation, time_t *when)
{
    const char *flaw = abbreviation[0] ? wrong_abbreviation : skipped;
    char *before = enter_zone(zone);
    for (int side = -DAY; flaw && side <= DAY; side += 2 * DAY) {
        struct tm near, local;
        localtime_r(&(time_t){clock + side}, &near);
        *when = clock - near.tm_gmtoff;
        localtime_r(when, &local);
        if (local.tm_gmtoff == near.tm_gmtoff &&
            (!abbreviation[0] ||
             strcasecmp(abbreviation, local.tm_zone) == 0)) {
            flaw = NULL;
        }
    }
    leave_zone(before);
    return flaw;
}

/* Days since 1900, or in some files since 1904, as in 46419.875. */
static bool is_serial_date(const char *text)
{
    return strspn(text, "0123456789") == 5 && strchr("., ", text[5]) != NULL;
}

const char *timestamp_parse(const char *text, struct time_hints hints,
                            time_t *when)
{
    struct tm date;
    long offset;
    const char *flaw =
        is_serial_date(text)
            ? "is a spreadsheet's serial number for a date; format that column "
              "as a date with a time, and save the file again"
            : malformed;
    const char *at = read_date(text, hints.order, &date, &flaw);
    if (at && *at == '\0') {
        flaw = "must be a time; add the time of day, as in 23:59";
    }
    at = at ? read_clock(at, &date) : NULL;
    struct tm asked = date; /* timegm() moves 30 February into March */
    date.tm_sec = 0;
    time_t clock = timegm(&date) + asked.tm_sec;
    *when = 0;
    if (!at || date.tm_mday != asked.tm_mday || date.tm_mon != asked.tm_mon ||
        date.tm_year <= 70) {
        return flaw;
    }
    if (read_offset(at, &offset) ||
        (!*at && hints.zone && read_offset(hints.zone, &offset))) {
        *when = clock - offset;
        return NULL;
    }
    if (*at && !isalpha((unsigned char)*at)) {
        return malformed;
    }
    if (!hints.zone || read_offset(hints.zone, &offset)) {
        return *at ? bare_abbreviation
                   : flaw_with_advice("must come with its zone, as in -05:00; or name the zone, as in", ADVICE_ZONE);
    }
    return in_named_zone(clock, hints.zone, at, when);
}

bool timestamp_only_misfits_zone(const char *flaw)
{
    return flaw == skipped || flaw == wrong_abbreviation ||
           flaw == bare_abbreviation;
}

bool timestamp_read(const char *text, time_t *when)
{
    return timestamp_parse(text, (struct time_hints){NULL, NULL}, when) == NULL;
}

const char *timestamp_text(time_t when)
{
    static char text[32];
    struct tm date;
    strftime(text, sizeof(text), "%FT%TZ", gmtime_r(&when, &date));
    return when != 0 ? text : "";
}

const char *timestamp_text_in(time_t when, const char *zone)
{
    static char text[64];
    long offset = 0;
    if (zone[0] != '\0' && !read_offset(zone, &offset)) {
        char *before = enter_zone(zone);
        offset = offset_at(when);
        leave_zone(before);
    }
    if (offset == 0 || offset % 60 != 0 || when == 0) {
        return timestamp_text(when);
    }
    const char *clock = timestamp_text(when + offset);
    snprintf(text, sizeof(text), "%.*s%c%02ld:%02ld", (int)strlen(clock) - 1,
             clock, offset < 0 ? '-' : '+', labs(offset) / 3600,
             labs(offset) / 60 % 60);
    return text;
}
