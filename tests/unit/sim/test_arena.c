/* test_arena.c - the framework's heap. Layer: tests. */
#include "tests/support/suites.h"

#include <pthread.h>
#include <string.h>

#include "base/random.h"
#include "sim/heap/arena.h"

static const size_t mib = 1 << 20;

START_TEST(every_small_size_fits_with_little_waste)
{
    size_t wrong = 0;
    for (size_t size = 0; size <= ARENA_SMALL_MOST; size++) {
        void *block = arena_allocate(size);
        size_t room = arena_usable(block);
        wrong += room < size || room > size + size / 4 + 16 ||
                 (uintptr_t)block % 16 != 0;
        arena_free(block);
    }
    ck_assert_uint_eq(wrong, 0);
}
END_TEST

static bool is_filled(const char *at, size_t size, char byte)
{
    return size == 0 || (at[0] == byte && memcmp(at, at + 1, size - 1) == 0);
}

/* Random operations on blocks that each hold a byte of their own. Replaces the
 * seed by the number of errors. */
static void *churn(void *seed)
{
    enum { BLOCKS = 32, ROUNDS = 10000 };
    char *at[BLOCKS] = {NULL};
    size_t sizes[BLOCKS] = {0};
    uint64_t key = *(uint64_t *)seed, errors = 0;
    for (uint64_t round = 0; round < ROUNDS; round++) {
        uint64_t draw = random_at(key, round);
        size_t i = draw % BLOCKS;
        size_t size = (draw >> 40) % ((size_t)2 << (draw >> 8) % 20);
        size_t alignment = (size_t)1 << (draw >> 16) % 19;
        char own = (char)(key * BLOCKS + i + 1);
        errors += !is_filled(at[i], sizes[i], own);
        if (round % 3 == 0) {
            at[i] = arena_resize(at[i], size);
            errors += !is_filled(at[i], size < sizes[i] ? size : sizes[i], own);
        } else if (round % 3 == 1) {
            arena_free(at[i]);
            at[i] = arena_allocate_zeroed(size);
            errors += !is_filled(at[i], size, 0);
        } else {
            arena_free(at[i]);
            at[i] = arena_allocate_aligned(alignment, size);
            errors += (uintptr_t)at[i] % alignment != 0;
        }
        sizes[i] = arena_usable(at[i]);
        errors += sizes[i] < size;
        memset(at[i], own, sizes[i]);
    }
    for (size_t i = 0; i < BLOCKS; i++) {
        arena_free(at[i]);
    }
    *(uint64_t *)seed = errors;
    return NULL;
}

START_TEST(blocks_keep_their_contents_and_all_come_back)
{
    uint64_t errors = 1;
    size_t before = arena_allocated_bytes();
    churn(&errors);
    ck_assert_uint_eq(arena_allocated_bytes(), before);
    ck_assert_uint_eq(errors, 0);
}
END_TEST

START_TEST(threads_share_it)
{
    pthread_t threads[3];
    uint64_t errors[] = {1, 2, 3};
    for (int i = 0; i < 3; i++) {
        ck_assert_int_eq(pthread_create(&threads[i], NULL, churn, &errors[i]),
                         0);
    }
    for (int i = 0; i < 3; i++) {
        pthread_join(threads[i], NULL);
        ck_assert_uint_eq(errors[i], 0);
    }
}
END_TEST

START_TEST(freed_neighbours_merge_and_a_block_grows_into_them)
{
    void *blocks[4];
    for (int i = 0; i < 4; i++) {
        blocks[i] = arena_allocate(8 * mib);
    }
    arena_free(blocks[1]);
    arena_free(blocks[3]);
    arena_free(blocks[2]);
    ck_assert_ptr_eq(arena_resize(blocks[0], 32 * mib), blocks[0]);
}
END_TEST

START_TEST(impossible_requests_fail_and_keep_the_block)
{
    void *block = arena_allocate(mib);
    ck_assert_ptr_null(arena_allocate(SIZE_MAX));
    ck_assert_ptr_null(arena_allocate_aligned(24, 8));
    ck_assert_ptr_null(arena_allocate_aligned(64, SIZE_MAX));
    ck_assert_ptr_null(arena_resize(block, SIZE_MAX));
    ck_assert_ptr_null(arena_resize(block, mib << 16));
    ck_assert_uint_ge(arena_usable(block), mib);
}
END_TEST

START_TEST(it_grows_beyond_its_first_reservation)
{
    for (int i = 0; i < 5; i++) {
        char *block = arena_allocate_zeroed(512 * mib);
        ck_assert(arena_owns(block));
        ck_assert_int_eq(block[512 * mib - 1], 0);
    }
}
END_TEST

SUITE(sim_arena)
{
    Suite *suite = suite_create("sim_arena");
    TCase *blocks = tcase_create("blocks");
    tcase_add_test(blocks, every_small_size_fits_with_little_waste);
    tcase_add_test(blocks, blocks_keep_their_contents_and_all_come_back);
    tcase_add_test(blocks, threads_share_it);
    tcase_add_test(blocks, freed_neighbours_merge_and_a_block_grows_into_them);
    tcase_add_test(blocks, impossible_requests_fail_and_keep_the_block);
    tcase_add_test(blocks, it_grows_beyond_its_first_reservation);
    suite_add_tcase(suite, blocks);
    return suite;
}
