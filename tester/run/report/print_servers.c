/* print_servers.c - the table of servers in a failure, shortened.
 * Layer: tester/run/report. See print_servers.h. */
#include "tester/run/report/print_servers.h"

#include <stdio.h>
#include <string.h>

#include "tester/run/report/print.h"

enum { GROUPS = 64 };

static const char beginning[] = "server ";

/* Servers in one state. */
struct group {
    const char *state; /* in the text */
    size_t length;
    size_t count;
    char numbers[64]; /* "0, 2" */
    bool shown;
};

static void add_number(struct group *group, const char *line)
{
    const char *number = line + strlen(beginning);
    size_t used = strlen(group->numbers);
    snprintf(group->numbers + used, sizeof(group->numbers) - used, "%s%.*s",
             used > 0 ? ", " : "", (int)strcspn(number, ":\n"), number);
    group->count++;
}

/* Sort the lines into groups; return how many there are. */
static size_t find_groups(const char *servers, struct group *groups)
{
    size_t count = 0;
    while (strncmp(servers, beginning, strlen(beginning)) == 0) {
        size_t line = strcspn(servers, "\n");
        const char *state = servers + strcspn(servers, ":\n");
        const char *saved = strstr(state, ", saved ");
        const char *end =
            saved && saved < servers + line ? saved : servers + line;
        size_t length = (size_t)(end - state);
        size_t at = 0;
        while (at < count && (groups[at].length != length ||
                              memcmp(groups[at].state, state, length) != 0)) {
            at++;
        }
        if (at == GROUPS) {
            break;
        }
        if (at == count) {
            groups[count++] = (struct group){.state = state, .length = length};
        }
        add_number(&groups[at], servers);
        servers += line + (servers[line] == '\n');
    }
    return count;
}

static bool mentions(const struct group *group, const char *words)
{
    const char *at = strstr(group->state, words);
    return at && at + strlen(words) <= group->state + group->length;
}

/* Leaders say most about their Raft groups, followed by crashed servers. */
static void choose(struct group *groups, size_t count, size_t room)
{
    static const char *const preferred[] = {", leader in term", ": crashed",
                                            ""};
    for (size_t k = 0; k < sizeof(preferred) / sizeof(preferred[0]); k++) {
        for (size_t i = 0; i < count && room > 0; i++) {
            if (!groups[i].shown && mentions(&groups[i], preferred[k])) {
                groups[i].shown = true;
                room--;
            }
        }
    }
}

size_t print_servers(const char *servers, size_t most)
{
    struct group groups[GROUPS];
    size_t count = servers && most > 0 ? find_groups(servers, groups) : 0;
    size_t omitted = 0;
    choose(groups, count, count <= most ? count : most - 1);
    for (size_t i = 0; i < count; i++) {
        if (groups[i].shown) {
            printf("    server%s %s%.*s\n", groups[i].count > 1 ? "s" : "",
                   groups[i].numbers, (int)groups[i].length, groups[i].state);
        } else {
            omitted += groups[i].count;
        }
    }
    if (omitted > 0) {
        printf("    --verbose shows %zu more servers\n", omitted);
    }
    return count <= most ? count : most;
}
