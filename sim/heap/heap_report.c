/* heap_report.c - reports on memory that the code under test has misused.
 * Layer: sim/heap. See heap_report.h. No function allocates: some run in
 * handlers of fatal signals. */
#include "sim/heap/heap_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "sim/backtrace.h"
#include "sim/callers.h"
#include "sim/fiber.h"
#include "sim/heap/arena.h"
#include "sim/heap/heap_fast.h"
#include "sim/image/symbols.h"
#include "sim/run.h"
#include "sim/title.h"

#ifndef SIM_ADDRESS_SANITIZER

/* The sites of a report, in the order in which it prints them. */
struct sites {
    struct sim_site at[3];
    uint32_t count;
};

/* Where the current thread is. */
static void add_here(struct sites *sites, const char *does)
{
    struct sim_site *site = &sites->at[sites->count++];
    struct sim_stack stack;
    heap_use(NULL); /* what runs from here on is framework code */
    backtrace_take(sched.current, &stack);
    *site = (struct sim_site){.frame_count = stack.frame_count};
    snprintf(site->thread, sizeof(site->thread), "%s", sim_thread_name());
    snprintf(site->does, sizeof(site->does), "%s", does);
    memcpy(site->frames, stack.frames, sizeof(site->frames));
}

static void add_place(struct sites *sites, enum sim_site_role role,
                      const char *does, uintptr_t at)
{
    struct sim_site site = {.role = role};
    site.frame_count = callers_frames(at, site.frames, SIM_FRAMES);
    if (site.frames[0].file >= SIM_PLUGIN_FILE) {
        snprintf(site.does, sizeof(site.does), "%s", does);
        sites->at[sites->count++] = site;
    }
}

/* Where the block was allocated and, if it was, freed. */
static void add_life(struct sites *sites, const struct heap_block *block)
{
    add_place(sites, SIM_ALLOCATED, "allocated", block->allocated);
    if (block->state == BLOCK_FREED) {
        add_place(sites, SIM_FREED, "freed", block->freed);
    }
}

bool heap_describe_origin(const void *address, struct sim_site *site)
{
    const struct heap_block *block = heap_block_at(address);
    struct sites sites = {.count = 0};
    char does[sizeof(site->does)];
    if (block) {
        snprintf(does, sizeof(does),
                 "that is byte %td of a block of %" PRIu32 ", allocated",
                 (const char *)address - block->content, block->size);
        add_place(&sites, SIM_ALLOCATED, does, block->allocated);
    }
    if (sites.count > 0) {
        *site = sites.at[0];
    }
    return sites.count > 0;
}

/* What has become of a block that lives no more. */
static void describe_end(const struct heap_block *block, char *text,
                         size_t bytes)
{
    if (block->state == BLOCK_TAKEN_BACK) {
        snprintf(text, bytes, "memory that was only lent to it\n%s",
                 (const char *)block->freed);
    } else {
        snprintf(text, bytes, "a block of %" PRIu32 " bytes that was freed",
                 block->size);
    }
}

static bool is_living(const struct heap_block *block)
{
    return block->state == BLOCK_LIVING;
}

/* ---- Given back wrongly --------------------------------------------------*/

static _Noreturn void report_second_free(const struct heap_block *block,
                                         const char *does)
{
    struct sites sites = {.count = 0};
    char end[256];
    add_here(&sites, "");
    add_life(&sites, block);
    bool lent = block->state == BLOCK_FREED && block->allocated == HEAP_LENT;
    describe_end(block, end, sizeof(end));
    run_note_sites(sites.at, sites.count);
    if (lent) {
        sim_fail_rule(SIM_HEAP, "bad free",
                      "%s has freed memory that was only lent to "
                      "it\nfree only what you have allocated or been given",
                      caller_title().text);
    }
    sim_fail_rule(SIM_HEAP, "double free", "%s %s %s", sim_thread_name(), does,
                  end);
}

void heap_report_no_block(const void *content, const char *does)
{
    const struct heap_block *block = heap_block_at(content);
    struct sites sites = {.count = 0};
    const struct heap_block *source = heap_block_of_pattern((uintptr_t)content);
    if (source) {
        heap_report_read(source, does, "a pointer");
    }
    if (block && !is_living(block)) {
        report_second_free(block, does);
    }
    add_here(&sites, "");
    char where[96] = "which malloc() has not returned";
    if ((uintptr_t)content == heap_region.guard) {
        snprintf(where, sizeof(where),
                 "that it has read before the beginning or beyond the end of a "
                 "block");
    } else if (arena_owns(content)) {
        snprintf(where, sizeof(where),
                 "that is not its own\nfree only what you have allocated, and "
                 "only once");
    } else if (block) {
        add_life(&sites, block);
        snprintf(where, sizeof(where),
                 "which is %td bytes from the beginning of a block of %" PRIu32
                 " bytes",
                 (const char *)content - block->content, block->size);
    } else if ((uintptr_t)content - (uintptr_t)sched.current->stack <
               FIBER_STACK_BYTES) {
        snprintf(where, sizeof(where), "that belongs to a local variable");
    }
    run_note_sites(sites.at, sites.count);
    sim_fail_rule(SIM_HEAP, "bad free", "%s %s an address %s",
                  sim_thread_name(), does, where);
}

/* ---- Written wrongly -----------------------------------------------------*/

/* Return the rule. */
static const char *describe_damage(const struct heap_block *block,
                                   struct sites *sites, char *what,
                                   size_t bytes)
{
    const struct heap *heap = heap_span_of(block->content)->heap;
    char end[256], server[32];
    if (strncmp(heap->name, "server", strlen("server")) == 0) {
        snprintf(server, sizeof(server), "server %d", heap->server);
    } else {
        snprintf(server, sizeof(server), "a %s", heap->name);
    }
    if (!heap_has_front(block)) {
        add_place(sites, SIM_ALLOCATED, "allocated", block->allocated);
        snprintf(what, bytes, "%s has written before the beginning of a block",
                 server);
        return "heap overflow";
    }
    add_life(sites, block);
    /* If the block itself is intact, the front guard of the next is not. */
    bool intact =
        is_living(block) ? heap_has_guard(block) : heap_has_pattern(block);
    if (intact) {
        const struct heap_block *next = block + 1;
        add_place(sites, SIM_BESIDE, "the next was allocated", next->allocated);
    }
    if (is_living(block) || intact) {
        snprintf(what, bytes,
                 "%s has written beyond the end of a block of %" PRIu32
                 " bytes%s",
                 server, block->size,
                 intact ? ", or before the beginning of the next" : "");
        return "heap overflow";
    }
    describe_end(block, end, sizeof(end));
    snprintf(what, bytes, "%s has written to %s", server, end);
    return "use after free";
}

void heap_report_damage(const struct heap_block *block)
{
    struct sites sites = {.count = 0};
    char what[512];
    const char *rule = describe_damage(block, &sites, what, sizeof(what));
    run_note_sites(sites.at, sites.count);
    sim_fail_rule(SIM_HEAP, rule, "%s", what);
}

void heap_describe_damage(const struct heap_block *block,
                          struct sim_result *result)
{
    struct sites sites = {.count = 0};
    char what[512];
    const char *rule = describe_damage(block, &sites, what, sizeof(what));
    /* Further lines advise on the symptom, which is not the bug here. */
    snprintf(result->then, sizeof(result->then), "%.255s", result->what);
    result->then[strcspn(result->then, "\n")] = '\0';
    snprintf(result->what, sizeof(result->what), "%s", what);
    snprintf(result->rule, sizeof(result->rule), "%s", rule);
    memcpy(result->sites, sites.at, sizeof(sites.at));
    result->site_count = sites.count;
}

/* ---- Used wrongly --------------------------------------------------------*/

/* Describe the block from which a pattern was read. One that is in use again
 * keeps its pattern until its new owner writes to it. */
static void describe_source(const struct heap_block *block, struct sites *sites,
                            char *text, size_t bytes)
{
    if (is_living(block)) {
        add_place(sites, SIM_FREED, "freed", block->freed);
        add_place(sites, SIM_ALLOCATED, "allocated again", block->allocated);
        snprintf(
            text, bytes,
            "a block that was freed, or allocated again and not initialized");
    } else {
        add_life(sites, block);
        describe_end(block, text, bytes);
    }
}

void heap_report_read(const struct heap_block *block, const char *does,
                      const char *name)
{
    struct sites sites = {.count = 0};
    char source[256];
    add_here(&sites, "");
    describe_source(block, &sites, source, sizeof(source));
    run_note_sites(sites.at, sites.count);
    sim_fail_rule(SIM_HEAP, "use after free",
                  "%s %s %s, which was read from %s", sim_thread_name(), does,
                  name, source);
}

bool heap_explains_pointer(uint64_t value, char *what, size_t bytes)
{
    const struct heap_block *block = heap_block_of_pattern(value);
    struct sites sites = {.count = 0};
    char source[192];
    if (!block || (is_living(block) && block->freed == 0)) {
        return false;
    }
    add_here(&sites, "");
    describe_source(block, &sites, source, sizeof(source));
    run_note_sites(sites.at, sites.count);
    snprintf(what, bytes, "%s follows a pointer, which was read from %s",
             sim_thread_name(), source);
    return true;
}

void heap_describe_access(const struct heap_block *block, ptrdiff_t offset,
                          char *what, size_t bytes)
{
    struct sites sites = {.count = 0};
    char where[256];
    add_here(&sites, "");
    add_life(&sites, block);
    if (is_living(block)) {
        snprintf(
            where, sizeof(where), "memory %s of a block of %" PRIu32 " bytes",
            offset < 0 ? "before the start" : "beyond the end", block->size);
    } else {
        describe_end(block, where, sizeof(where));
    }
    run_note_sites(sites.at, sites.count);
    snprintf(what, bytes, "%s accessed %s", sim_thread_name(), where);
}

void heap_report_object(const struct heap_block *block, const char *does,
                        const char *thing)
{
    LAB_ASSERT(!is_living(block));
    struct sites sites = {.count = 0};
    char end[256];
    add_life(&sites, block);
    describe_end(block, end, sizeof(end));
    run_note_sites(sites.at, sites.count);
    sim_fail_rule(
        SIM_HEAP, "use after free",
        "%s %s in %s\nfree it only after all threads that use it have ended",
        does, thing, end);
}

/* The advice ends the sentence if the server itself has freed the block. */
static _Noreturn void report_use(const void *address, const char *does,
                                 const char *advice)
{
    const struct heap_block *block = heap_block_at(address);
    struct sites sites = {.count = 0};
    char end[256], where[300] = "where it has no memory";
    const char *rule = "use after free";
    add_here(&sites, "");
    if (block) {
        add_life(&sites, block);
    }
    if (block && !is_living(block)) {
        describe_end(block, end, sizeof(end));
        snprintf(where, sizeof(where), "of %s", end);
    } else {
        rule = "out of bounds";
    }
    if (block && is_living(block)) {
        snprintf(where, sizeof(where),
                 "at offset %td of a block that has %" PRIu32,
                 (const char *)address - block->content, block->size);
    }
    run_note_sites(sites.at, sites.count);
    sim_fail_rule(SIM_HEAP, rule, "%s %s %s%s", sim_thread_name(), does, where,
                  block && block->state == BLOCK_FREED ? advice : "");
}

void heap_report_use(const void *address, const char *does)
{
    report_use(address, does, "");
}

void heap_report_passed(const void *address, const char *does)
{
    report_use(address, does,
               sched.current->held_count > 0
                   ? ""
                   : "\npass a copy: use bytes_copy() or LIST_COPY() before "
                     "you unlock");
}

void heap_report_stack(const char *does)
{
    LAB_ASSERT(sched.current->node != NULL);
    struct sites sites = {.count = 0};
    add_here(&sites, "");
    run_note_sites(sites.at, sites.count);
    sim_fail_rule(SIM_HEAP, "use after return", "%s %s", sim_thread_name(),
                  does);
}

#endif
