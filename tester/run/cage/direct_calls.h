/* direct_calls.h - instructions by which a plug-in bypasses the simulator.
 * Layer: tester/run/cage. Reads the file: nothing of it runs.
 *
 * Ordinary code calls the C library, where the simulator answers. An
 * instruction such as syscall bypasses it: what it does depends on the
 * machine, and the cage stops it in the middle of a run. Naming it before any
 * run only gives a better message: code can hide such an instruction, but not
 * from the filter of the cage.
 *
 * Instructions such as rdrand and rdtsc read a value that no seed determines.
 * Nothing stops them during a run, which then cannot be replayed. */
#ifndef TESTER_RUN_CAGE_DIRECT_CALLS_H
#define TESTER_RUN_CAGE_DIRECT_CALLS_H

#include <stddef.h>
#include <stdint.h>

/* Decoding x86-64 needs Zydis, which is optional. */
#if defined(RAFTLAB_ZYDIS) || defined(__aarch64__)
#define DIRECT_CALLS_FOUND
#endif

struct direct_call {
    const char *instruction; /* such as "syscall" or "rdrand" */
    uint64_t address;        /* as objdump -d prints it */
    char function[64];       /* empty: no symbol covers it */
};

/* Find these instructions in the code of a shared object that sim_plugin_open()
 * has accepted. Store the first ones, as many as there is room for, by section
 * and address; return how many there are. Always 0 without DIRECT_CALLS_FOUND.
 */
size_t direct_calls(const void *file, size_t bytes, struct direct_call *calls,
                    size_t room);

/* The same for instructions that read the processor's random numbers, clock or
 * number. */
size_t unrepeatable_reads(const void *file, size_t bytes,
                          struct direct_call *calls, size_t room);

#endif
