/* dialect.c - the versions of C and C++ in which a solution may be written.
 * Layer: tester/run/cage. See dialect.h. */
#include "tester/run/cage/dialect.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/util/text.h"

const char *const dialect_words[] = {
    [DIALECT_C23] = "c23", [DIALECT_C11] = "c11", [DIALECTS] = NULL};

/* gcc 13 knows C23 only as "2x", and later versions still accept that name. So
 * do earlier ones, but there a variable that is `auto` becomes an int. */
static const struct {
    struct standard c, cxx;
    int oldest_gcc, oldest_clang;
} dialects[DIALECTS] = {
    [DIALECT_C23] =
        {
            .c = {"C23", "-std=gnu2x", "-std=c2x",
                  "declare all parameters, as in void *ticker(void *), and "
                  "use no keyword such as bool as a name"},
            .cxx = {"C++23", "-std=gnu++2b", NULL,
                    "rewrite the lines that the compiler rejects"},
            .oldest_gcc = 13,
            .oldest_clang = 18,
        },
    [DIALECT_C11] =
        {
            .c = {"C11", "-std=gnu11", "-std=c11",
                  "avoid newer features such as nullptr and auto"},
            .cxx = {"C++20", "-std=gnu++20", NULL,
                    "avoid newer features such as <print> and <expected>"},
        },
};

const struct standard *dialect_standard(enum dialect dialect, bool cxx)
{
    LAB_ASSERT(dialect < DIALECTS);
    return cxx ? &dialects[dialect].cxx : &dialects[dialect].c;
}

enum dialect dialect_other(enum dialect dialect)
{
    return dialect == DIALECT_C23 ? DIALECT_C11 : DIALECT_C23;
}

bool dialect_named(const char *word, enum dialect *dialect)
{
    for (enum dialect at = DIALECT_C23; at < DIALECTS; at++) {
        if (strcmp(word, dialect_words[at]) == 0) {
            *dialect = at;
            return true;
        }
    }
    return false;
}

enum dialect dialect_recorded(const json_t *object)
{
    enum dialect dialect;
    return dialect_named(member_text(object, "std"), &dialect)
               ? dialect
               : DIALECT_UNRECORDED;
}

void dialect_record(json_t *object, enum dialect dialect)
{
    member_set_text(object, "std", dialect_words[dialect]);
}

struct compiler_version dialect_oldest(enum dialect dialect,
                                       struct compiler_version compiler)
{
    bool is_clang = text_begins_with(compiler.name, "clang");
    struct compiler_version oldest = {
        .major = is_clang ? dialects[dialect].oldest_clang
                          : dialects[dialect].oldest_gcc};

    snprintf(oldest.name, sizeof(oldest.name), "%s %d",
             is_clang ? "clang" : "gcc", oldest.major);
    return oldest;
}

bool dialect_is_beyond(enum dialect dialect, struct compiler_version compiler)
{
    return compiler.major > 0 &&
           compiler.major < dialect_oldest(dialect, compiler).major;
}
