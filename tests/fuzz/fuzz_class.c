/* fuzz_class.c - libFuzzer target: the readers of names, sources, times and
 * tables accept any bytes. Layer: tests. */
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/assert.h"
#include "sim/image/mangled.h"
#include "tester/grade/class/layouts.h"
#include "tester/grade/class/table.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/outline.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void complain(const char *, ...)
{
}

static void try_name(const char *text)
{
    char *name = name_tidy(text), *again = name_tidy(name);
    char *path = text_of("/%s/", name);
    LAB_ASSERT(strcmp(name, again) == 0 && !strstr(path, "/../"));
    LAB_ASSERT(name[0] == '\0' || !strstr(path, "//"));
    free(name_canonical(name));
    for (int layout = 0; name[0] != '\0' && layout < LAYOUTS; layout++) {
        struct entry_name parsed;
        (void)layout_parse((enum layout)layout, "a-submissions", name, &parsed);
    }
    free(path);
    free(again);
    free(name);
}

static void try_table(struct bytes content)
{
    struct table table;
    int fd = memfd_create("table", 0);
    char *path = text_of("/proc/self/fd/%d", fd);
    LAB_ASSERT(write(fd, content.data, content.size) == (ssize_t)content.size);
    struct table_file file = {.path = path,
                              .encoding = content.size % 2 ? "CP1250" : NULL,
                              .is_old = content.size % 3 == 0,
                              .is_skimmed = content.size % 5 == 0};
    if (table_read(&table, file, "name")) {
        for (size_t row = 0; row < table.count; row++) {
            double number;
            char *cell = table_cell(&table, row, 0);
            LAB_ASSERT(json_array_size(json_array_get(table.rows, row)) <=
                       table.columns);
            (void)table_number(cell, &number);
            free(cell);
        }
    }
    table_free(&table);
    free(path);
    close(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    time_t when, again;
    char *text = text_of("%.*s", (int)size, size ? (const char *)data : "");
    struct outline outline = outline_of(bytes_of(data, size));
    for (size_t i = 0; i < outline.include_count; i++) {
        LAB_ASSERT(data[outline.includes[i].at + outline.includes[i].length] ==
                   (outline.includes[i].is_angled ? '>' : '"'));
    }
    outline_free(&outline);
    outline = outline_of_cxx(bytes_of(data, size));
    outline_free(&outline);
    char plain[32];
    LAB_ASSERT(mangled_plain(text, plain, sizeof(plain)) || plain[0] == '\0');
    if (!timestamp_parse(text, (struct time_hints){"-05:00", "dmy"}, &when)) {
        LAB_ASSERT(when > 1);
        LAB_ASSERT(!timestamp_read(timestamp_text(when), &again) ||
                   again == when);
    }
    try_name(text);
    try_table(bytes_of(data, size));
    free(text);
    return 0;
}
