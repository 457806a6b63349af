/* detector.h - the race detector, for the layers above.
 * Layer: sim. One OS thread. Nothing here waits or is a scheduling point, so a
 * run stays the same. A pc is a return address in the code under test. */
#ifndef SIM_DETECTOR_H
#define SIM_DETECTOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* While the detector is on, each image that is loaded calls what this function
 * returns for the name of an import, unless that is 0. */
void race_watch_api(uintptr_t (*replacement)(const char *name));

/* A race between two accesses of one lower layer, such as the Raft below a
 * service, is only a warning under this rule. A layer is a static text that
 * says what to repair, or NULL for the code that is being tested. */
#define LOWER_LAYER_RULE "a flaw in a lower layer"

/* Let this function name the layer of each handler and of each call on a
 * server. A pthread is in the layer that has created it. */
void race_watch_layers(const char *(*layer_of)(int server, const char *task));

/* The current thread calls into a layer, and has returned from it. */
void race_enter_layer(const char *layer);
void race_leave_layer(void);

/* As race_enter_layer(), for a call that may wait, and so must run without a
 * mutex. A race with one of its accesses gets this advice, a static text, in
 * place of the advice to lock. race_leave_layer() ends it. */
void race_enter_waiting_call(const char *advice);

/* The framework reads or writes this memory for the code at pc. Ends the run if
 * that is a race or a memory error. Nothing for a thread that is not watched.
 */
void race_observe(const void *at, size_t size, bool writes, const void *pc);

/* The code at pc saves to this persister. Warns if nothing orders that after
 * the server's last save. */
void race_note_save(const void *persister, const void *pc);

/* Let the later runs of this process with sim_options.race look for memory
 * errors only, and preempt no thread at an access. Each is then the same run as
 * without that option, up to such an error. */
void race_check_only_memory(void);

#endif
