/* assertions.h - the assertions in public.txt.
 * Layer: tests. */
#ifndef TESTS_RELEASES_ASSERTIONS_H
#define TESTS_RELEASES_ASSERTIONS_H

#include <stddef.h>

#define VALUE(name, value)       _Static_assert((name) == (value), #name);
#define AT_LEAST(name, value)    _Static_assert((name) >= (value), #name);
#define OFFSET(tag, name, value) VALUE(offsetof(tag, name), value)
#define TYPE(name, ...)                                                        \
    _Static_assert(                                                            \
        __builtin_types_compatible_p(__typeof__(name), __VA_ARGS__), #name);
#define MEMBER(tag, name, ...) TYPE(((tag *)0)->name, __VA_ARGS__)

/* The record of 0.5 has three internal names of labapi/test_entries.h, which
 * were given back to the tests of courses. */
#define ENTRY_EMBEDDED RAFTLAB_ENTRY_EMBEDDED
#define TEST_RULE_LINK RAFTLAB_RULE_LINK
#define TEST_RULE_USE  RAFTLAB_RULE_USE

#endif
