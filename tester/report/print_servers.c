/* print_servers.c - the table of servers in a failure, shortened.
 * Layer: tester/report. See print_servers.h. */
#include "tester/report/print_servers.h"

#include <stdio.h>
#include <string.h>

#include "tester/report/print.h"

enum { GROUPS = 64 };

static const char beginning[] = "server ";

/* Servers in one state. */
struct group {
    const char *state; /* in the text */
    size_t length;
    size_t count;
    char numbers[64]; /* "0, 2" */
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

size_t print_servers(const char *servers, size_t most)
{
    struct group groups[GROUPS];
    size_t count = servers ? find_groups(servers, groups) : 0;
    size_t shown = count <= most ? count : most;
    for (size_t i = 0; i < shown; i++) {
        if (i + 1 == shown && shown < count) {
            printf("    and %zu more states of servers: --verbose\n",
                   count - i);
            break;
        }
        printf("    server%s %s%.*s\n", groups[i].count > 1 ? "s" : "",
               groups[i].numbers, (int)groups[i].length, groups[i].state);
    }
    return shown;
}
