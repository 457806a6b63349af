/* fuzz_tape.c - libFuzzer target: the reader of tapes on arbitrary bytes.
 * Layer: tests. The input is a tape, or only its events if it does not begin as
 * one. Whatever is read can be written as JSON; what is refused has one line of
 * message. Built by make fuzz. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/tape/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The only thing that the reader needs of sim/. */
bool sim_is_real(void)
{
    return false;
}

static FILE *tape_of(const uint8_t *data, size_t size, char **text,
                     size_t *text_size)
{
    struct tape_head head = {.test = (char[]){"T"}, .servers = 3};
    FILE *file = open_memstream(text, text_size);
    LAB_ASSERT(file);
    bool whole = size > 0 && data[0] == TAPE_BEGINS[0];
    if (!whole) {
        fputs(TAPE_BEGINS, file);
    }
    fwrite(data, 1, size, file);
    LAB_ASSERT(whole || head_write(file, &head));
    fclose(file);
    return *text_size > 0 ? fmemopen(*text, *text_size, "r") : NULL;
}

static void check_message(const char *error)
{
    LAB_ASSERT(strncmp(error, "name ", 5) == 0);
    for (const char *c = error; *c; c++) {
        LAB_ASSERT(*c >= ' ' && *c <= '~');
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static FILE *null;
    char *text = NULL, error[512] = "";
    size_t text_size;
    FILE *file = tape_of(data, size, &text, &text_size);
    null = null ? null : fopen("/dev/null", "we");
    struct tape *tape =
        file ? tape_read(file, "name", error, sizeof(error)) : NULL;
    if (tape) {
        LAB_ASSERT(json_write(tape, null));
        if (tape_wrong(tape, error, sizeof(error))) {
            check_message(error);
        }
        tape_close(tape);
    } else if (file) {
        check_message(error);
    }
    if (file) {
        fclose(file);
    }
    free(text);
    return 0;
}
