/* complain.c - messages about bad input.
 * Layer: tester/util. See complain.h. */
#include "tester/util/complain.h"

#include <ctype.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

void complain(const char *format, ...)
{
    char text[16384];
    FORMAT_INTO(text, format);
    /* A submission chooses the names of its files, libraries and functions. */
    clean_text(text, sizeof(text));
    fflush(stdout);
    fprintf(stderr, "raftlab: %s\n", text);
}

static int least(int a, int b, int c)
{
    int less = a < b ? a : b;
    return less < c ? less : c;
}

/* The Levenshtein distance, computed row by row. */
int edit_distance(const char *a, const char *b)
{
    size_t columns = strlen(b) + 1;
    OWNED int *row = lab_xcalloc(columns, sizeof(*row));
    for (size_t j = 0; j < columns; j++) {
        row[j] = (int)j;
    }
    for (size_t i = 0; a[i] != '\0'; i++) {
        int diagonal = row[0];
        row[0] = (int)i + 1;
        for (size_t j = 1; j < columns; j++) {
            int above = row[j];
            bool same = tolower((unsigned char)a[i]) ==
                        tolower((unsigned char)b[j - 1]);
            row[j] = least(above + 1, row[j - 1] + 1, diagonal + !same);
            diagonal = above;
        }
    }
    return row[columns - 1];
}

bool resembles(const char *word, const char *name)
{
    enum { BEGINNING_LEAST = 3 };
    word += strspn(word, "-");
    name += strspn(name, "-");

    size_t length = strlen(word);
    size_t shared = length < strlen(name) ? length : strlen(name);
    if (shared >= BEGINNING_LEAST && strncasecmp(word, name, shared) == 0) {
        return true;
    }

    /* Swapping two letters counts as two changes. */
    return (size_t)edit_distance(word, name) <= (length + 2) / 3;
}

bool options_number(const char *text, uint64_t *number)
{
    uint64_t value = 0;
    if (text[0] == '\0') {
        return false;
    }
    for (size_t i = 0; text[i] != '\0'; i++) {
        if (text[i] < '0' || text[i] > '9') {
            return false;
        }
        if (ckd_mul(&value, value, 10) ||
            ckd_add(&value, value, text[i] - '0')) {
            return false;
        }
    }
    *number = value;
    return true;
}
