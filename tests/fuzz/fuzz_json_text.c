/* fuzz_json_text.c - libFuzzer target: json_text_make_strict() on arbitrary
 * bytes. Layer: tests. It only writes spaces, keeps every line end, and does
 * not change what strict JSON means. Built by make fuzz. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/json_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* With all numbers as reals, 3.0 equals 3. */
static json_t *parse(const void *text, size_t size)
{
    /* JSON has no zero bytes, but jansson overlooks one after a number. */
    if (memchr(text, '\0', size)) {
        return NULL;
    }

    return json_loadb(text, size, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL,
                      NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    uint8_t *text = lab_xmalloc(size); /* exactly, so that an overrun shows */
    memcpy(text, data, size);
    json_text_make_strict((char *)text, size);
    for (size_t i = 0; i < size; i++) {
        LAB_ASSERT(text[i] == data[i] || (text[i] == ' ' && data[i] != '\n'));
    }
    json_t *before = parse(data, size), *after = parse(text, size);
    LAB_ASSERT(!before || json_equal(before, after));
    json_decref(before);
    json_decref(after);
    free(text);
    return 0;
}
