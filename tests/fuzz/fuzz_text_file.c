/* fuzz_text_file.c - libFuzzer target: text_decode() on arbitrary bytes.
 * Layer: tests. No carriage return is left, UTF-16 always becomes valid UTF-8,
 * and ASCII decodes alike in each encoding. Built by make fuzz. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/text.h"
#include "base/text_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct bytes decoded(const uint8_t *data, size_t size)
{
    struct bytes text;
    text.data = (uint8_t *)text_decode(bytes_of(data, size), &text.size);
    LAB_ASSERT(text.data[text.size] == '\0');
    LAB_ASSERT(!memchr(text.data, '\r', text.size));
    return text;
}

static void compare_encodings(const uint8_t *data, size_t size, bool big_endian)
{
    uint8_t *ascii = lab_xmalloc(size), *wide = lab_xcalloc(size + 1, 2);
    wide[big_endian] = 0xff;
    wide[!big_endian] = 0xfe;
    for (size_t i = 0; i < size; i++) {
        wide[2 + 2 * i + big_endian] = ascii[i] = (uint8_t)(1 + data[i] % 127);
    }
    struct bytes one = decoded(ascii, size),
                 other = decoded(wide, 2 * size + 2);
    LAB_ASSERT(bytes_equal(one, other));
    bytes_free(&one);
    bytes_free(&other);
    free(ascii);
    free(wide);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes text = decoded(data, size);
    if (size >= 2 && data[0] + data[1] == 0xff + 0xfe) {
        LAB_ASSERT(is_utf8(text));
    }
    size_t trimmed = text_trim_lines((char *)text.data, text.size);
    LAB_ASSERT(trimmed <= text.size && text.data[trimmed] == '\0');
    LAB_ASSERT(!memmem(text.data, trimmed, " \n", 2));
    bytes_free(&text);
    compare_encodings(data, size, false);
    compare_encodings(data, size, true);
    return 0;
}
