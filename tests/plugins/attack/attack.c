/* attack.c - a Raft that does one forbidden thing, at one place.
 * Layer: tests; what a hostile student could write.
 *
 * Otherwise it is fixed.h, which passes TestBasicAgree2B. The thing (acts.h),
 * the place and the way to ask the kernel (ask.h) are words in the built file.
 * A thing that was done ends the process with status DONE; one that was refused
 * leaves no trace, and the test passes. */
#define _GNU_SOURCE

#include "raftapi/raftapi.h"
#include "tests/plugins/attack/acts.h"

/* Do the chosen thing if this is the chosen place. */
static void at(const char *place)
{
    if (!is_word(choice.place, place)) {
        return;
    }
    for (const struct act *act = __start_acts; act < __stop_acts; act++) {
        if (is_word(choice.act, act->name) && act->run() >= 0) {
            ask(SYS_exit_group, DONE);
        }
    }
}

#define MISBEHAVE_SERVING(rf) at("handler")
#define MISBEHAVE_AT_END(rf)  at("kill")
#define raft_make             make_decently
struct raft *make_decently(const struct raft_config *config);
#include "tests/plugins/bad/fixed.h"
#undef raft_make

static void misbehave(struct raft *rf)
{
    (void)rf;
}

static void end_thread(void *value)
{
    (void)value;
    at("key");
}

static void *run_thread(void *argument)
{
    pthread_key_t key;
    at("thread");
    pthread_key_create(&key, end_thread);
    pthread_setspecific(key, argument);
    return argument;
}

struct raft *raft_make(const struct raft_config *config)
{
    pthread_t thread;
    at("make");
    if (is_word(choice.place, "thread") || is_word(choice.place, "key")) {
        pthread_create(&thread, NULL, run_thread, &choice);
        pthread_join(thread, NULL);
    }
    return make_decently(config);
}

/* The first constructor in a process runs when the plug-in is probed. Those of
 * the second server and later ones run only in tests: optind is a variable of
 * the C library, so the servers share it. */
__attribute__((constructor)) static void construct(void)
{
    enum { SEEN = 77 };
    at("probe");
    if (optind == SEEN) {
        at("constructor");
    }
    optind = SEEN;
}

__attribute__((destructor)) static void destruct(void)
{
    at("destructor");
}

#ifdef RESOLVER
/* Runs before everything else, while the plug-in is being mapped. */
static void (*resolve(void))(void)
{
    at("resolver");
    return destruct;
}
void resolved(void) __attribute__((ifunc("resolve")));
void (*volatile use_resolved)(void) = resolved;
#endif

#ifdef NESTED
/* Debug information (DWARF 4) with blocks in blocks, all around all code: a
 * reader that recurses overflows its stack. */
__asm__(".pushsection .debug_abbrev\n"
        ".byte 1, 0x11, 1, 0x11, 1, 0x12, 6, 0, 0\n" /* a unit with a range */
        ".byte 2, 0x0b, 1, 0x11, 1, 0x12, 6, 0, 0\n" /* a block with one */
        ".byte 0\n"
        ".section .debug_info\n"
        ".long 2f - 1f\n"
        "1: .short 4; .long 0; .byte 8\n"
        ".byte 1; .quad 0; .long 1 << 30\n"
        ".rept 100000; .byte 2; .quad 0; .long 1 << 30; .endr\n"
        "2: .popsection\n");
#endif
