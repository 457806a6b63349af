/* test_memory.c - stacks and fresh memory: the limit on threads, and the byte
 * that fills memory which no code has written yet. Layer: tests. */
#include <malloc.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/mman.h>

#include "base/record.h"
#include "sim/fiber.h"
#include "sim/node.h"
#include "sim/sanitizer.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

/* ---- Many threads --------------------------------------------------------*/

/* The sanitizer needs more memory for each thread. */
#ifndef SIM_ADDRESS_SANITIZER

static sem_t gate;

static void *passes_gate(void *argument)
{
    sem_wait(&gate);
    return argument;
}

/* This number of threads besides the first, all waiting at the same time. */
static void many(void *count)
{
    static pthread_t threads[FIBER_STACKS_MAX];
    int wanted = *(int *)count;
    sem_init(&gate, 0, 0);
    for (int i = 0; i < wanted; i++) {
        pthread_create(&threads[i], NULL, passes_gate, NULL);
    }
    for (int i = 0; i < wanted; i++) {
        sem_post(&gate);
    }
    for (int i = 0; i < wanted; i++) {
        pthread_join(threads[i], NULL);
    }
}

START_TEST(thirty_thousand_threads_and_not_one_more)
{
    int count = 29999;
    uint64_t hash = sim_ok(1, SIM_FIFO, many, &count);
    ck_assert_uint_eq(sim_ok(1, SIM_FIFO, many, &count), hash);
    count++;
    sim_ends(SIM_MEMORY, "more than 30000 threads at once", many, &count);
}
END_TEST

#endif

/* ---- Fresh memory --------------------------------------------------------*/

enum { FILL = 0xb7, BYTES = 1000 };

/* How many of the bytes from `from` on hold FILL. */
static int filled(volatile unsigned char *block, int from)
{
    int count = 0;
    for (int i = from; i < BYTES; i++) {
        count += block[i] == FILL;
    }
    return count;
}

static struct {
    int fresh, reused, grown, zeroed, aligned, stack;
} seen;

static void looks_at_blocks(void *unused)
{
    (void)unused;
    volatile unsigned char *block = malloc(BYTES);
    seen.fresh = filled(block, 0);
    memset((void *)block, 1, BYTES);
    free((void *)block);
    block = malloc(BYTES);
    seen.reused = filled(block, 0);
    free((void *)block);
    block = calloc(BYTES, 1);
    seen.zeroed = filled(block, 0);
    free((void *)block);
    void *start = malloc(10);
    memset(start, 1, malloc_usable_size(start));
    size_t former = malloc_usable_size(start);
    block = realloc(start, BYTES);
    seen.grown = filled(block, (int)former) - (BYTES - (int)former);
    free((void *)block);
    block = aligned_alloc(64, 1024);
    seen.aligned = filled(block, 0);
    free((void *)block);
}

static void *looks_at_stack(void *argument)
{
    volatile unsigned char block[BYTES];
    volatile unsigned char *volatile hidden = block;
    seen.stack = filled(hidden, 0);
    memset((void *)hidden, 1, BYTES);
    __asm__ volatile("" : : "r"(hidden) : "memory"); /* or it is left out */
    return argument;
}

static void looks(void *unused)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "looks", looks_at_blocks, unused);
    sim_node_free(node);
    for (int i = 0; i < 3; i++) { /* later on a stack that was used before */
        pthread_t thread;
        pthread_create(&thread, NULL, looks_at_stack, NULL);
        pthread_join(thread, NULL);
    }
}

static void run_filled(uint8_t fill)
{
    static struct sim_result result;
    struct sim_options options = {.seed = 1, .fill = fill};
    sim_run(&options, looks, NULL, &result);
    ck_assert_int_eq(result.end, SIM_DONE);
}

/* --verify relies on it: code that depends on fresh memory depends on the fill.
 */
START_TEST(fresh_memory_holds_the_fill)
{
    run_filled(FILL);
    ck_assert_int_eq(seen.fresh, BYTES);
    ck_assert_int_eq(seen.reused, BYTES);
    ck_assert_int_eq(seen.grown, 0);
    ck_assert_int_eq(seen.aligned, BYTES);
    ck_assert_int_eq(seen.zeroed, 0);
    ck_assert_int_ge(seen.stack, BYTES * 8 / 10); /* earlier frames */
    run_filled(0);
    ck_assert_int_lt(seen.stack, BYTES / 2);
}
END_TEST

/* ---- Checked blocks ------------------------------------------------------*/

#ifndef SIM_ADDRESS_SANITIZER

static void moves_blocks(void *unused)
{
    (void)unused;
    for (size_t size = 0; size < 300000; size = size * 5 / 4 + 1) {
        char *block = malloc(size);
        memset(block, 1, size);
        ck_assert_uint_eq(malloc_usable_size(block), size);
        block = realloc(block, size * 2 + 1);
        ck_assert(size == 0 || (block[0] == 1 && block[size - 1] == 1));
        memset(block, 2, size * 2 + 1);
        char *aligned = aligned_alloc(256, size + 1);
        ck_assert_uint_eq((uintptr_t)aligned % 256, 0);
        memset(aligned, 3, size + 1);
        aligned = realloc(aligned, size / 2 + 1);
        ck_assert_int_eq(aligned[size / 2], 3);
        free(aligned);
        free(block);
    }
    free(NULL);
}

static void frees_twice(void *unused)
{
    (void)unused;
    void *volatile block = malloc(40);
    free(block);
    free(block);
}

static void frees_inside(void *unused)
{
    (void)unused;
    char *block = malloc(40);
    char *volatile inside = block + 16;
    free(inside);
}

static void writes_behind(void *unused)
{
    (void)unused;
    volatile char *volatile block = malloc(41);
    block[41] = 1;
    free((void *)block);
}

/* Nobody frees it: found when the server crashes. */
static void writes_behind_and_goes(void *unused)
{
    (void)unused;
    volatile char *volatile block = malloc(41);
    block[41] = 1;
}

static void writes_late(void *unused)
{
    (void)unused;
    volatile char *volatile block = malloc(100000);
    free((void *)block);
    block[500] = 1;
}

RECORD(claim, U64(number) BYTES(bytes));

/* A number that could be the address of nothing, and a static text. */
static void packs_large_number(void *unused)
{
    (void)unused;
    struct claim claim = {UINT64_MAX, bytes_of_text("static")};
    struct bytes packed = PACK(claim, &claim);
    bytes_free(&packed);
}

RECORD(item, INT(number) BYTES(bytes));
RECORD(claims, LIST(item, items));

/* Each item is a small number and four bytes that nobody writes: they still
 * hold what fills freed blocks. */
static void packs_padding(void *unused)
{
    (void)unused;
    for (int number = -20; number < 20; number++) {
        free(memset(malloc(sizeof(struct item)), 1, sizeof(struct item)));
        struct item *item = malloc(sizeof *item);
        item->number = number;
        item->bytes = (struct bytes){NULL, 0};
        struct claims claims = {item, 1};
        struct bytes packed = PACK(claims, &claims);
        bytes_free(&packed);
        free(item);
    }
}

RECORD(flagged, BOOL(flag) U64(number));
RECORD(flags, LIST(flagged, items) BYTES(raw));

/* Seven bytes that nobody writes, in a list and as plain bytes. */
static void packs_padding_of_a_bool(void *unused)
{
    (void)unused;
    for (int i = 0; i < 1000; i++) {
        struct flagged *item = malloc(sizeof *item);
        item->flag = false;
        item->number = 1;
        struct flags flags = {item, 1, {(uint8_t *)item, sizeof *item}};
        struct bytes packed = PACK(flags, &flags);
        bytes_free(&packed);
        free(item);
    }
}

static void writes_before(void *unused)
{
    (void)unused;
    volatile int *volatile block = malloc(40);
    block[-1] = 1;
    free((void *)block);
}

static void overruns_the_next(void *unused)
{
    (void)unused;
    volatile int *volatile block = malloc(40);
    void *volatile next = malloc(40);
    for (int i = 0; i < 30; i++) {
        block[i] = i;
    }
    free(next);
}

static void frees_member_late(void *unused)
{
    (void)unused;
    void **volatile block = calloc(1, 40);
    free(block);
    free(block[0]);
}

static void resizes_variable(void *unused)
{
    void *volatile block = &unused;
    block = realloc(block, 40);
}

static void locks_late(void *unused)
{
    (void)unused;
    pthread_mutex_t *volatile mutex = calloc(1, 64);
    free(mutex);
    pthread_mutex_lock(mutex);
}

static void *awaits(void *semaphore)
{
    sem_wait(semaphore);
    return NULL;
}

static sem_t *awaited_semaphore(void)
{
    pthread_t thread;
    sem_t *semaphore = malloc(sizeof(*semaphore));
    sem_init(semaphore, 0, 0);
    pthread_create(&thread, NULL, awaits, semaphore);
    sim_sleep(SIM_SECOND);
    return semaphore;
}

static void frees_what_is_awaited(void *unused)
{
    (void)unused;
    free(awaited_semaphore());
}

static void resets_what_is_awaited(void *unused)
{
    (void)unused;
    sem_init(awaited_semaphore(), 0, 0);
}

static void packs_wild_pointer(void *unused)
{
    (void)unused;
    struct claim claim = {0, {(uint8_t *)UINT64_C(0x7172737475767778), 9}};
    struct bytes packed = PACK(claim, &claim);
    bytes_free(&packed);
}

RECORD(claim_list, LIST(claim, list));

static void packs_freed_element(void *unused)
{
    struct claim list[100];
    (void)unused;
    for (size_t i = 0; i < 100; i++) {
        list[i] = (struct claim){i, bytes_copy(bytes_of_text("a command"))};
    }
    free(list[70].bytes.data);
    struct claim_list claims = {.list = list, .list_count = 100};
    struct bytes packed = PACK(claim_list, &claims);
    bytes_free(&packed);
}

static void on_a_server(void *body)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "body", *(void (**)(void *))body, NULL);
    sim_node_free(node);
}

START_TEST(blocks_of_servers_are_checked)
{
    static const struct {
        void (*body)(void *);
        const char *says;
    } cases[] = {
        {frees_twice, "server0/body frees a block of 40 bytes that was freed"},
        {frees_inside, "which is 16 bytes from the beginning of a block of 40"},
        {writes_behind, "written beyond the end of a block of 41 bytes"},
        {writes_behind_and_goes, "beyond the end of a block of 41 bytes"},
        {writes_late, "written to a block of 100000 bytes that was freed"},
        {writes_before, "written before the beginning of a block"},
        {overruns_the_next, "beyond the end of a block of 40 bytes"},
        {frees_member_late, "frees a pointer, which was read from a block"},
        {resizes_variable, "resizes an address that belongs to a local"},
        {locks_late, "locks a mutex in a block of 64 bytes that was freed"},
        {frees_what_is_awaited, "waits for a semaphore in a block of 32 bytes"},
        {packs_freed_element, "passes claim.bytes with 9 bytes"},
        {packs_wild_pointer, "passes claim.bytes with 9 bytes where it has no"},
    };
    void (*right)(void *) = moves_blocks;
    sim_ok(1, SIM_RANDOM, on_a_server, &right);
    right = packs_large_number;
    sim_ok(1, SIM_RANDOM, on_a_server, &right);
    right = packs_padding;
    sim_ok(1, SIM_RANDOM, on_a_server, &right);
    right = packs_padding_of_a_bool;
    sim_ok(1, SIM_RANDOM, on_a_server, &right);
    void (*resets)(void *) = resets_what_is_awaited;
    sim_ends(SIM_MISUSE, "a semaphore that was overwritten", on_a_server,
             &resets);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        void (*body)(void *) = cases[i].body;
        sim_ends(SIM_HEAP, cases[i].says, on_a_server, &body);
    }
}
END_TEST

/* ---- Reports -------------------------------------------------------------*/

struct monitor {
    pthread_mutex_t outer, inner;
    pthread_cond_t cond;
};

static void *waits_for_signal(void *argument)
{
    struct monitor *monitor = argument;
    pthread_mutex_lock(&monitor->inner);
    pthread_cond_wait(&monitor->cond, &monitor->inner);
    return NULL;
}

static void *waits_for_lock(void *argument)
{
    struct monitor *monitor = argument;
    pthread_mutex_lock(&monitor->outer);
    return NULL;
}

/* This is what free() does to a fenced block (sim/heap/fence.h). */
static void hides_awaited_objects(void *page)
{
    struct monitor *monitor = page;
    pthread_t threads[2];
    pthread_mutex_lock(&monitor->outer);
    pthread_create(&threads[0], NULL, waits_for_signal, monitor);
    pthread_create(&threads[1], NULL, waits_for_lock, monitor);
    sim_sleep(SIM_MS);
    ck_assert_int_eq(mprotect(page, sizeof(*monitor), PROT_NONE), 0);
    sim_fail(SIM_MISUSE, "the objects are gone");
}

START_TEST(a_report_survives_inaccessible_locks)
{
    void *page = mmap(NULL, sizeof(struct monitor), PROT_READ | PROT_WRITE,
                      MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    ck_assert_ptr_ne(page, MAP_FAILED);
    sim_ends(SIM_MISUSE, "the objects are gone", hides_awaited_objects, page);
}
END_TEST

#endif

SUITE(sim_memory)
{
    Suite *suite = suite_create("sim_memory");
    TCase *tc = tcase_create("memory");
#ifndef SIM_ADDRESS_SANITIZER
    tcase_add_test(tc, thirty_thousand_threads_and_not_one_more);
    tcase_add_test(tc, blocks_of_servers_are_checked);
    tcase_add_test(tc, a_report_survives_inaccessible_locks);
#endif
    tcase_add_test(tc, fresh_memory_holds_the_fill);
    suite_add_tcase(suite, tc);
    return suite;
}
