/* disk.c - what survives a crash.
 *
 * A packed list may be continued (base/record.h), so a turn that only appends
 * entries saves only those. Any other change sets node->rewrite. */
#include "tests/zoo/actor/actor.h"

/* The vote is stored plus one, so that an empty record is a new server. */
RECORD(image, U64(term) INT(vote) U64(base) U64(base_term) U64(base_index)
                  LIST(entry, entries));

void disk_load(struct node *node)
{
    struct image image = {0};
    struct bytes state = persister_state(node->persister);
    if (UNPACK(image, state, &image) != LAB_OK) {
        abort();
    }
    node->term = image.term;
    node->vote = image.vote - 1;
    log_init(&node->log, image.base, image.base_term, image.base_index);
    for (size_t i = 0; i < image.entries_count; i++) {
        log_append(&node->log, &image.entries[i]);
    }
    node->saved_last = node->log.last;
    node->commit = node->applied = image.base;
    FREE(image, &image);
    bytes_free(&state);
}

void disk_stage_snapshot(struct node *node, struct bytes snapshot)
{
    bytes_free(&node->snapshot);
    node->snapshot = bytes_copy(snapshot);
    node->has_snapshot = node->rewrite = true;
}

static struct bytes pack(const struct log *log, struct image image,
                         uint64_t after)
{
    image.entries_count = log->last - after;
    image.entries = log_borrow(log, after + 1, image.entries_count);
    struct bytes packed = PACK(image, &image);
    free(image.entries);
    return packed;
}

static void save_all(struct node *node)
{
    const struct log *log = &node->log;
    struct image image = {.term = node->term,
                          .vote = node->vote + 1,
                          .base = log->base,
                          .base_term = log_term(log, log->base),
                          .base_index = log_at(log, log->base)->index};
    struct bytes state = pack(log, image, log->base);
    if (node->has_snapshot) {
        persister_save(node->persister, state, node->snapshot);
    } else {
        persister_save_state(node->persister, state);
    }
    bytes_free(&state);
    bytes_free(&node->snapshot);
    node->has_snapshot = node->rewrite = false;
}

static void save_new_entries(struct node *node)
{
    struct bytes end = pack(&node->log, (struct image){0}, node->saved_last);
    persister_save_end(node->persister, persister_state_bytes(node->persister),
                       end);
    bytes_free(&end);
}

void disk_save(struct node *node)
{
    if (node->rewrite) {
        save_all(node);
    } else if (node->log.last > node->saved_last) {
        save_new_entries(node);
    }
    node->saved_last = node->log.last;
}
