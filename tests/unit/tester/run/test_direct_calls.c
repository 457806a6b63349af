/* test_direct_calls.c - instructions by which a plug-in enters the kernel.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "sim/plugin.h"
#include "tester/run/cage/direct_calls.h"
#include "tests/support/plugin_path.h"

enum { ROOM = 8 };
static struct direct_call calls[ROOM];

static size_t calls_in(const char *name, size_t room)
{
    static const char *const nothing[] = {NULL};
    char error[512];
    size_t bytes;
    struct sim_plugin *plugin =
        sim_plugin_open(plugin_path(name), nothing, error, sizeof(error));
    ck_assert_msg(plugin != NULL, "%s", error);
    const void *file = sim_plugin_file(plugin, &bytes);
    size_t found = direct_calls(file, bytes, calls, room);
    sim_plugin_free(plugin);
    return found;
}

#ifdef DIRECT_CALLS_FOUND

static void check_call(const char *instruction, const char *function)
{
    for (size_t i = 0; i < 3; i++) {
        /* Some compilers copy a function, with a name such as "f.cold". */
        if (strcmp(calls[i].instruction, instruction) == 0 &&
            strncmp(calls[i].function, function, strlen(function)) == 0) {
            ck_assert_uint_ne(calls[i].address, 0);
            return;
        }
    }
    ck_abort_msg("no %s in %s", instruction, function);
}

/* Each of the three instructions is found with its function; the same bytes
 * inside other instructions are not. */
START_TEST(instructions_are_named)
{
    ck_assert_uint_eq(calls_in("plugins/enters_kernel.so", ROOM), 3);
#ifdef __aarch64__
    check_call("svc", "by_syscall");
#else
    check_call("syscall", "by_syscall");
    check_call("int 0x80", "by_interrupt");
    check_call("sysenter", "by_sysenter");
#endif
}
END_TEST

/* What there is no room for is counted, and not stored. */
START_TEST(more_than_there_is_room_for)
{
    calls[1].instruction = NULL;
    ck_assert_uint_eq(calls_in("plugins/enters_kernel.so", 1), 3);
    ck_assert_ptr_null(calls[1].instruction);
}
END_TEST

#endif

START_TEST(an_ordinary_plugin_has_none)
{
    ck_assert_uint_eq(calls_in("raft.so", ROOM), 0);
}
END_TEST

/* A file that sim_plugin_open() accepts may hold anything but in its headers:
 * nothing outside of it is read (the sanitizers watch). */
START_TEST(damaged_files)
{
    enum { HEADER = 64, ROUNDS = 300 };
    FILE *file = fopen(plugin_path("plugins/enters_kernel.so"), "r");
    ck_assert_ptr_nonnull(file);
    fseek(file, 0, SEEK_END);
    size_t size = (size_t)ftell(file);
    rewind(file);
    uint8_t *bytes = lab_xmalloc(size);
    ck_assert_uint_eq(fread(bytes, 1, size, file), size);
    fclose(file);
    uint64_t offset;
    memcpy(&offset, bytes + 40, sizeof(offset)); /* e_shoff */
    uint32_t random = 1;
    for (int i = 0; i < ROUNDS; i++) {
        random = random * 1664525 + 1013904223;
        size_t at = offset + random % (size - offset);
        bytes[at] ^= (uint8_t)(random >> 24);
        direct_calls(bytes, size, calls, ROOM);
    }
    free(bytes);
}
END_TEST

SUITE(tester_direct_calls)
{
    Suite *suite = suite_create("tester_direct_calls");
    TCase *files = tcase_create("files");
#ifdef DIRECT_CALLS_FOUND
    tcase_add_test(files, instructions_are_named);
    tcase_add_test(files, more_than_there_is_room_for);
#else
    suite_skip("naming system call instructions", "built without Zydis", 2);
#endif
    tcase_add_test(files, an_ordinary_plugin_has_none);
    tcase_add_test(files, damaged_files);
    suite_add_tcase(suite, files);
    return suite;
}
