/* fuzz_scenario.c - libFuzzer target: scenario_parse() on arbitrary bytes.
 * Layer: tests. What is refused has a message that begins with name and line.
 * What is accepted is written, reads back, and is written as the same bytes
 * again; each step is a sentence. Built by make fuzz. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/scenario.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_message(const char *error)
{
    unsigned line;
    int behind = 0;
    LAB_ASSERT(sscanf(error, "name:%u: %n", &line, &behind) == 1);
    LAB_ASSERT(line > 0);
    LAB_ASSERT(behind > 0 && error[behind]);
    for (const char *c = error; *c; c++) {
        LAB_ASSERT(*c >= ' ' && *c <= '~');
    }
}

static struct bytes written(const struct scenario *scenario)
{
    char *text = NULL;
    size_t size = 0;
    FILE *to = open_memstream(&text, &size);
    LAB_ASSERT(to);
    scenario_write(scenario, to);
    fclose(to);
    return (struct bytes){(uint8_t *)text, size};
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct scenario once, twice;
    char error[SCENARIO_ERROR_BYTES], sentence[64];
    if (!scenario_parse("name", bytes_of(data, size), &once, error)) {
        check_message(error);
        return 0;
    }
    for (size_t i = 0; i < once.count; i++) {
        step_sentence(&once.steps[i], sentence, sizeof(sentence));
        LAB_ASSERT(strlen(sentence) > 0);
    }
    struct bytes text = written(&once);
    LAB_ASSERT(scenario_parse("name", text, &twice, error));
    struct bytes again = written(&twice);
    LAB_ASSERT(bytes_equal(text, again));
    scenario_release(&once);
    scenario_release(&twice);
    bytes_free(&text);
    bytes_free(&again);
    return 0;
}
