/* step_table.c - prints the rows of both tables of scenario steps, each as a
 * line of JSON, for tests/support/fair_demands.py. */
#include <stdio.h>

#include "tester/cluster/scenario/format/table.h"

static const char *const type_names[KEY_OBJECT + 1] = {
    [KEY_SERVER] = "server",    [KEY_LEADER] = "server", [KEY_HOST] = "server",
    [KEY_SERVERS] = "side",     [KEY_SET] = "set",       [KEY_GROUP] = "group",
    [KEY_GROUP_SET] = "groups", [KEY_COUNT] = "count",   [KEY_MS] = "ms",
    [KEY_NUMBER] = "number",    [KEY_DRIFT] = "number",  [KEY_FLAG] = "flag",
    [KEY_METHOD] = "method",    [KEY_FAULTS] = "faults",
};

static void print_key(const struct key *key)
{
    struct words words = words_of(key->type);
    printf("\"%s\": {\"type\": \"%s\", \"needed\": %d, \"least\": %d, "
           "\"most\": %d, \"words\": [",
           key->name, type_names[key->type] ? type_names[key->type] : "other",
           key->needed, key->least, key->most);
    for (int i = 0; i < words.count; i++) {
        printf("%s\"%s\"", i > 0 ? ", " : "", words.list[i]);
    }
    printf("]}");
}

int main(void)
{
    for (int kind = 0; kind < ALL_SCENARIO_KINDS; kind++) {
        const struct step_row *row = &step_table[kind];
        printf("{\"word\": \"%s\", \"like\": %d, \"keys\": {", row->word,
               kind >= SCENARIO_KINDS);
        for (const struct key *key = row->keys; key->name; key++) {
            printf("%s", key > row->keys ? ", " : "");
            print_key(key);
        }
        printf("}}\n");
    }
    return 0;
}
