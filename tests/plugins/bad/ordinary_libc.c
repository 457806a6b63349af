/* ordinary_libc.c - calls more than a hundred functions of libc, and passes.
 * Layer: tests. Several of them ask the system for files or memory on their
 * own; the cage must not blame the plug-in for that. */
#define _GNU_SOURCE

#include <arpa/inet.h>
#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <locale.h>
#include <regex.h>
#include <search.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <wchar.h>
#include <wctype.h>

#define MISBEHAVE_SERVING(rf) misbehave(rf)
#include "tests/plugins/bad/fixed.h"

/* Through a pointer: else the compiler would compute most results itself. */
#define C(name) ((__typeof__(&name) volatile){name})

static void use_strings(void)
{
    char a[32], b[32], *rest = b;
    C(memset)(a, 0, sizeof(a));
    C(strncat)(C(strcat)(C(strcpy)(a, "a,"), "b,"), "cd", 1);
    assert(C(strlen)(a) == 5 && C(strnlen)(a, 2) == 2);
    assert(C(strcmp)(a, "a,b,c") == 0 && C(strncmp)(a, "a,", 2) == 0);
    assert(C(strcasecmp)("a", "A") == 0 && C(strncasecmp)(a, "A", 1) == 0);
    assert(C(strcoll)("a", "b") < 0 && C(strverscmp)("9", "10") < 0);
    assert(C(strchr)(a, ',') == a + 1 && C(strrchr)(a, ',') == a + 3);
    assert(C(strstr)(a, "b") == C(strcasestr)(a, "B"));
    assert(C(strpbrk)(a, "cb") == C(strchrnul)(a, 'b'));
    assert(C(strspn)(a, "a,") == C(strcspn)(a, "b"));
    assert(C(memchr)(a, 'b', 5) == C(memrchr)(a, 'b', 5));
    assert(C(memmem)(a, 5, "c", 1) == a + 4);
    assert(C(memcmp)(C(memmove)(b, a, 6), a, 6) == 0);
    assert(C(mempcpy)(b, a, 5) == C(stpcpy)(b, a));
    assert(C(strncpy)(b, a, 8) == C(memcpy)(b, a, 6));
    assert(C(strsep)(&rest, ",") == b && C(strtok_r)(a, ",", &rest) == a);
    assert(C(strerror)(ENOENT)[0] == 'N' && C(strsignal)(9)[0] == 'K');
    C(free)(C(strdup)(a));
    C(free)(C(strndup)(a, 1));
}

static void use_characters(void)
{
    wchar_t wide[8];
    char narrow[8];
    assert(C(isalpha)('a') && C(isdigit)('1') && C(isalnum)('1'));
    assert(C(isspace)(' ') && C(isblank)(' ') && C(ispunct)(','));
    assert(C(isprint)('a') && C(isgraph)('a') && C(iscntrl)('\n'));
    assert(C(isupper)(C(toupper)('a')) && C(islower)(C(tolower)('A')));
    assert(C(isxdigit)('f') && C(iswalpha)(C(towupper)(L'a')));
    assert(C(mbstowcs)(wide, "abc", 8) == 3 && C(wcslen)(wide) == 3);
    assert(C(wcscmp)(wide, L"abc") == 0 && C(wcstombs)(narrow, wide, 8) == 3);
    assert(C(localeconv)()->decimal_point[0] == '.');
}

static void use_numbers(void)
{
    uint64_t drawn;
    assert(C(atoi)("7") == C(atol)("7") && C(atoll)("7") == 7);
    assert(C(strtol)("7", NULL, 0) == C(strtoll)("7", NULL, 0));
    assert(C(strtoul)("7", NULL, 0) == C(strtoull)("7", NULL, 0));
    assert(C(strtoimax)("7", NULL, 0) == 7 && C(strtoumax)("7", NULL, 0) == 7);
    assert(C(atof)("2") > C(strtod)("1", NULL) && C(strtof)("1", NULL) > 0);
    assert(C(abs)(-1) == C(labs)(-1) && C(llabs)(-1) == C(ffs)(1));
    assert(C(div)(7, 2).rem == C(ldiv)(7, 2).rem);
    assert(C(ntohl)(C(htonl)(7)) == C(ntohs)(C(htons)(7)));
    assert(C(rand)() >= 0 && C(random)() >= 0 && C(drand48)() < 1);
    assert(C(getrandom)(&drawn, sizeof(drawn), 0) == sizeof(drawn));
}

static int compare(const void *a, const void *b)
{
    return *(const int *)a - *(const int *)b;
}

static void use_memory(void)
{
    enum { COUNT = 4096 }; /* qsort() then asks how much memory there is */
    int *all = C(calloc)(COUNT, sizeof(*all));
    void *tree = NULL;
    regex_t pattern;
    C(qsort)(all, COUNT, sizeof(*all), compare);
    assert(C(bsearch)(all, all, COUNT, sizeof(*all), compare));
    assert(C(tsearch)(all, &tree, compare) && C(tfind)(all, &tree, compare));
    C(tdelete)(all, &tree, compare);
    C(free)(C(realloc)(all, 4 << 20));
    C(free)(C(reallocarray)(C(malloc)(1), 2, 2));
    C(free)(C(aligned_alloc)(64, 64));
    assert(C(fnmatch)("a*", "ab", 0) == 0);
    assert(C(regcomp)(&pattern, "a+", REG_EXTENDED) == 0);
    assert(C(regexec)(&pattern, "baa", 0, NULL, 0) == 0);
    C(regfree)(&pattern);
}

/* These look for the files of time zones. */
static void use_calendar(void)
{
    char text[64];
    struct tm parts;
    time_t now = C(time)(NULL);
    C(tzset)();
    assert(C(mktime)(C(localtime_r)(&now, &parts)) == now);
    assert(C(timegm)(C(gmtime_r)(&now, &parts)) == now);
    assert(C(localtime)(&now)->tm_hour == parts.tm_hour);
    assert(C(strftime)(text, sizeof(text), "%F %Z", &parts) == 14);
    assert(C(strptime)(text, "%F", &parts) == text + 10);
    assert(C(ctime_r)(&now, text) && C(asctime_r)(&parts, text));
}

static void use_streams(void)
{
    char line[16], *text;
    size_t size;
    int number;
    FILE *file = C(open_memstream)(&text, &size);
    assert(C(fprintf)(file, "%d", 1) == 1 && C(fputs)("2", file) >= 0);
    assert(C(fputc)('3', file) == '3' && C(fwrite)("4", 1, 1, file) == 1);
    assert(C(fflush)(file) == 0 && C(fclose)(file) == 0);
    file = C(fmemopen)(text, size, "r");
    assert(C(ungetc)(C(fgetc)(file), file) == '1' && C(ftell)(file) == 0);
    assert(C(fgets)(line, sizeof(line), file) && C(feof)(file));
    assert(C(sscanf)(line, "%d", &number) == 1 && number == 1234);
    C(fclose)(file);
    C(free)(text);
    assert(C(asprintf)(&text, "%.1f", 0.5) == C(snprintf)(line, 16, "0.5"));
    C(puts)(text);
    C(perror)(text);
    C(free)(text);
}

static void misbehave(struct raft *rf)
{
    (void)rf;
    use_strings();
    use_characters();
    use_numbers();
    use_memory();
    use_calendar();
    use_streams();
}
