/* fuzz_description.c - libFuzzer target: a lab's lab.json.
 * Layer: tests. What is refused has a message that names the file. What is
 * accepted has only names that are safe in a Makefile. Built by make fuzz. */
#include <stdcountof.h>
#include <stdint.h>
#include <string.h>

#include "base/assert.h"
#include "tester/run/rubric/description.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const lists[] = {"parts", "needs", "skeleton"};
    char error[DESCRIPTION_ERROR_BYTES] = "";
    char *text = strndup((const char *)data, size);
    LAB_ASSERT(text);
    json_t *lab = description_parse("file", text, error);
    LAB_ASSERT(lab || strncmp(error, "file:", 5) == 0);
    for (size_t k = 0; k < countof(lists); k++) {
        const json_t *list = json_object_get(lab, lists[k]);
        for (size_t i = 0; i < json_array_size(list); i++) {
            const char *word = json_string_value(json_array_get(list, i));
            LAB_ASSERT(word && word[0] && !strpbrk(word, "/$#:; \n"));
        }
    }
    json_decref(lab);
    free(text);
    return 0;
}
