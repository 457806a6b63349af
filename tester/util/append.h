/* append.h - arrays on the heap that grow at their end.
 * Layer: tester/util. Any thread. Ends the program if there is no memory. */
#ifndef TESTER_UTIL_APPEND_H
#define TESTER_UTIL_APPEND_H

#include <string.h>

#include "base/bytes.h"

/* Append an element of zeros, and return its address. The array starts as NULL,
 * may move, and must get all of its room here. The caller frees it. */
#define APPEND_TO(array, count)                                                \
    ((array) = array_grown(array, count, sizeof(*(array))), &(array)[(count)++])

/* An array doubles whenever its count is a power of two. */
static inline void *array_grown(void *array, size_t count, size_t size)
{
    if (!array || (count & (count - 1)) == 0) {
        array = lab_xrealloc(array, (count > 0 ? 2 * count : 1) * size);
    }
    memset((char *)array + count * size, 0, size);
    return array;
}

/* A list that ends with NULL, as execv() needs it. It borrows the words, and
 * its owner frees `at`. */
struct word_list {
    const char **at;
    int count;
};

static inline void words_add(struct word_list *words, const char *word)
{
    words->at =
        lab_xrealloc(words->at, ((size_t)words->count + 2) * sizeof(word));
    words->at[words->count++] = word;
    words->at[words->count] = NULL;
}

static inline bool words_have(struct word_list words, const char *word)
{
    for (int i = 0; i < words.count; i++) {
        if (strcmp(words.at[i], word) == 0) {
            return true;
        }
    }
    return false;
}

#endif
