/* fuzz_findings.c - libFuzzer target: the findings.json of a hunt.
 * Layer: tests. What is refused gets one line that names the file. What is
 * accepted is written as a file that reads back the same, and merging that
 * with itself adds nothing. Built by make fuzz. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/suite/hunt/baseline.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_written(const char *text)
{
    char error[BASELINE_ERROR_BYTES];
    struct baseline baseline = {.count = 0};
    for (int copies = 1; copies <= 2; copies++) {
        bool ok = baseline_parse(&baseline, "own", bytes_of_text(text), error);
        LAB_ASSERT(ok);
        char *again = baseline_text(&baseline);
        LAB_ASSERT(strcmp(again, text) == 0);
        free(again);
    }
    baseline_free(&baseline);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char error[BASELINE_ERROR_BYTES];
    struct baseline baseline = {.count = 0};
    if (baseline_parse(&baseline, "file", bytes_of(data, size), error)) {
        char *text = baseline_text(&baseline);
        check_written(text);
        free(text);
    } else {
        LAB_ASSERT(baseline.count == 0 && strncmp(error, "file: ", 6) == 0);
        LAB_ASSERT(!strchr(error, '\n'));
    }
    baseline_free(&baseline);
    return 0;
}
