/* calls_system.c - asks the system for a socket by itself. Layer: tests. */
#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
#if defined(__x86_64__)
    long result, call = 41, domain = 1, type = 1, protocol = 0;
    __asm__ volatile("syscall"
                     : "=a"(result)
                     : "a"(call), "D"(domain), "S"(type), "d"(protocol)
                     : "rcx", "r11", "memory");
#else
    __asm__ volatile("mov x8, #198; mov x0, #1; mov x1, #1; mov x2, #0; svc #0"
                     :
                     :
                     : "x0", "x1", "x2", "x8", "memory");
#endif
    (void)rf;
}
