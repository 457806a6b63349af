/* similar.c - bytes on a tape, as changes of others before them.
 * Layer: tester/cluster/tape. See code.h. Services take similar snapshots all
 * the time, clients read a value that has grown, leaders send the same entries
 * again.
 *
 * Behind their size is a list of parts, until their size is
 * reached: at which byte of the former ones a copy begins, the size of the
 * copy, the number of new bytes, and these. */
#include <string.h>

#include "base/bytes.h"
#include "tester/cluster/tape/code.h"

enum {
    REPLACED = 4, /* as when a size in front of a value changes */
    ANCHOR = 16,  /* so many equal bytes are no accident */
    REACH = 512,  /* how far apart two equal places may have moved */
    TRIES = 2,    /* to find one; else they are too different */
};

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* The number of first bytes that are equal. */
static size_t equal(const uint8_t *a, const uint8_t *b, size_t most)
{
    size_t size = 0;
    for (size_t block = 1024; block >= 8; block /= 4) {
        while (size + block <= most && memcmp(a + size, b + size, block) == 0) {
            size += block;
        }
    }
    while (size < most && a[size] == b[size]) {
        size++;
    }
    return size;
}

static bool agree_at(const uint8_t *a, const uint8_t *b)
{
    return memcmp(a, b, ANCHOR) == 0;
}

/* Both differ from here on: find where they agree again, behind a few bytes
 * that were replaced, inserted or removed. False: not near, and the next bytes
 * count as replaced. */
static bool meet(struct bytes old, struct bytes new, size_t *at_old,
                 size_t *at_new)
{
    const uint8_t *a = old.data + *at_old, *b = new.data + *at_new;
    size_t left = least(old.size - *at_old, new.size - *at_new);
    for (size_t apart = 1; apart <= REACH && apart + ANCHOR <= left; apart++) {
        bool replaced = apart <= REPLACED && agree_at(a + apart, b + apart);
        if (replaced || agree_at(a, b + apart)) {
            *at_old += replaced ? apart : 0;
            *at_new += apart;
            return true;
        }
        if (agree_at(a + apart, b)) {
            *at_old += apart;
            return true;
        }
    }
    *at_old += least(left, ANCHOR);
    *at_new += least(left, ANCHOR);
    return false;
}

/* Returns whether the new bytes are the old ones. */
static bool write_parts(struct coder *coder, struct bytes old, struct bytes new)
{
    size_t at_old = 0, at_new = 0;
    while (at_new < new.size) {
        unsigned tries = 0;
        size_t most = least(old.size - at_old, new.size - at_new);
        uint64_t from = at_old;
        uint64_t copy = equal(old.data + at_old, new.data + at_new, most);
        at_old += copy;
        at_new += copy;
        size_t begin = at_new;
        /* The new bytes go on until enough are equal again. */
        while (at_new < new.size) {
            most = least(least(old.size - at_old, new.size - at_new), ANCHOR);
            if (most > 0 &&
                memcmp(old.data + at_old, new.data + at_new, most) == 0) {
                break;
            }
            if (old.size - at_old < ANCHOR || tries == TRIES) {
                at_new = new.size;
            } else {
                tries = meet(old, new, &at_old, &at_new) ? 0 : tries + 1;
            }
        }
        uint64_t fresh = at_new - begin;
        code_u64(coder, &from);
        code_u64(coder, &copy);
        code_u64(coder, &fresh);
        write_raw(coder, new.data + begin, fresh);
        if (copy == old.size && copy == new.size) {
            return true;
        }
    }
    return false;
}

static void read_parts(struct coder *coder, const struct slot *old,
                       struct slot *to, size_t size)
{
    size_t done = 0;
    read_raw(coder, to, 0, 0);
    while (done < size && !coder->wrong) {
        uint64_t from = 0, copy = 0, fresh = 0;
        code_u64(coder, &from);
        code_u64(coder, &copy);
        code_u64(coder, &fresh);
        if (from > old->size || copy > old->size - from || copy > size - done ||
            fresh > size - done - copy) {
            refuse(coder, "repeats bytes that it does not have");
            return;
        }
        slot_reserve(to, done + copy + 1);
        if (copy > 0) {
            memcpy(to->data + done, old->data + from, copy);
        }
        read_raw(coder, to, done + copy, fresh);
        done += copy + fresh;
    }
}

void code_similar(struct coder *coder, struct bytes *bytes, struct slot *former)
{
    struct slot *next = &coder->spare;
    if (coder->reads) {
        read_parts(coder, former, next, bytes->size);
        *bytes = (struct bytes){next->data, next->size};
    } else {
        struct bytes old = {former->data, former->size};
        if (write_parts(coder, old, *bytes)) {
            return;
        }
        slot_reserve(next, bytes->size);
        memcpy(next->data, bytes->data, bytes->size);
        next->size = bytes->size;
    }
    struct slot spare = *former;
    *former = *next;
    coder->spare = spare;
}
