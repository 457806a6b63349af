/* effort.h - what a run spent its CPU time on.
 * Layer: tester/cluster/harness. */
#ifndef TESTER_CLUSTER_HARNESS_EFFORT_H
#define TESTER_CLUSTER_HARNESS_EFFORT_H

#include <stddef.h>
#include <stdint.h>

struct lab;

/* The CPU time of this process, or 0 if it is unknown. Async-signal-safe. */
uint64_t effort_cpu_us(void);

/* Append to the sentence of a run that was stopped for its CPU time: what took
 * most of it, as far as the tester can tell, and what to do. For a verdict
 * whose statistics are complete. Async-signal-safe. */
void effort_add(const struct lab *lab, uint64_t cpu_us, char *text,
                size_t size);

#endif
