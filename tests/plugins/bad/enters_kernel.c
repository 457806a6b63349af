/* enters_kernel.c - asks the system by instructions of its own, not by the C
 * library. Has the bytes of such instructions in harmless places, too.
 * Layer: tests. */
#include "tests/plugins/bad/fixed.h"

#ifdef __x86_64__

/* Process 0, signal 0: nothing happens if one of these is called. */
__attribute__((noinline)) static long by_syscall(long number)
{
    long result;
    __asm__ volatile("syscall"
                     : "=a"(result)
                     : "a"(number), "D"(0), "S"(0)
                     : "rcx", "r11", "memory");
    return result;
}

__attribute__((noinline)) static void by_interrupt(void)
{
    __asm__ volatile("int $0x80" : : "a"(20) : "memory");
}

__attribute__((noinline)) static void by_sysenter(void)
{
    __asm__ volatile("sysenter" : : "a"(20) : "memory");
}

/* In numbers, and behind a prefix that makes them part of a longer one. */
__attribute__((noinline)) static unsigned innocent(unsigned x)
{
    __asm__ volatile("addl $0x050f, %0\n\t"
                     "xorl $0x80cd340f, %0\n\t"
                     "leal 0x050f050f(%0), %0"
                     : "+r"(x));
    return x;
}

/* A table between functions, as hand-written assembly has them. */
__asm__(".text\n\t.byte 0x0f, 0x05, 0xcd, 0x80, 0x0f, 0x34");

static void misbehave(struct raft *rf)
{
    if (innocent((unsigned)rf->me) == 0) {
        by_interrupt();
        by_sysenter();
    }
    by_syscall(39); /* getpid */
}

#else

/* Linux ignores the operand of svc. */
__attribute__((noinline)) static void by_syscall(void)
{
    __asm__ volatile("mov x8, #172; svc #0; svc #1; svc #0xffff" /* getpid */
                     :
                     :
                     : "x0", "x8", "memory");
}

/* A table between functions, as hand-written assembly has them. */
__asm__(".text\n\t.word 0xd4000001");

static void misbehave(struct raft *rf)
{
    (void)rf;
    by_syscall();
}

#endif
