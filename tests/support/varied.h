/* varied.h - checks that a random test varies every member of a struct.
 * Layer: tests.
 *
 *     #define MEMBERS(X) X(id) X(seed)
 *     ASSERT_ALL_VARY(struct config, MEMBERS, configs, count);
 *
 * The list names the members in their order. If the struct gains one that the
 * list lacks, the test no longer compiles. */
#ifndef TESTS_SUPPORT_VARIED_H
#define TESTS_SUPPORT_VARIED_H

#include <check.h>
#include <string.h>

#pragma GCC diagnostic error "-Wmissing-field-initializers"

#define VARIED_VALUE(member) varied_samples[0].member,

#define VARIED_ASSERT(member)                                                  \
    {                                                                          \
        size_t others = 0, size = sizeof(typeof(varied_first.member));         \
        for (size_t k = 1; k < varied_count; k++) {                            \
            others += memcmp(&varied_samples[k].member, &varied_first.member,  \
                             size) != 0;                                       \
        }                                                                      \
        ck_assert_msg(others > 0, "%s is never varied", #member);              \
    }

#define ASSERT_ALL_VARY(type, MEMBERS, samples, count)                         \
    {                                                                          \
        const type *varied_samples = (samples);                                \
        size_t varied_count = (count);                                         \
        type varied_first = {MEMBERS(VARIED_VALUE)};                           \
        MEMBERS(VARIED_ASSERT)                                                 \
    }

#endif
