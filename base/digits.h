/* digits.h - decimal numbers for loops in which snprintf() costs too much.
 * Layer: base. No state; async-signal-safe. */
#ifndef BASE_DIGITS_H
#define BASE_DIGITS_H

#include <stdint.h>

enum { DIGITS_MAX = 20 };

/* Write a number, padded on the left to this width, without a final zero.
 * Returns its end. */
static inline char *digits_put(char *to, uint64_t number, int width, char pad)
{
    char digits[DIGITS_MAX];
    int count = 0;
    do {
        digits[count++] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);

    for (; width > count; width--) {
        *to++ = pad;
    }
    while (count > 0) {
        *to++ = digits[--count];
    }
    return to;
}

#endif
