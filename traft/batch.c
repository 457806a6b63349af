/* batch.c - how many records fit into a message.
 * Layer: traft. traft/README.md, "Large messages". */
#include <string.h>

#include "traft/core.h"

/* Upper bounds for the wire form: of a record's tags, lengths and numbers, of a
 * member without its address, and of a word in a list. */
enum { RECORD_BYTES = 192, MEMBER_BYTES = 64, WORD_BYTES = 10 };

static size_t length(const char *text)
{
    return text ? strlen(text) : 0;
}

size_t command_bytes(const struct tr_command *command)
{
    const struct tr_cluster *cluster = &command->cluster;
    size_t bytes = length(command->op) + length(command->key) +
                   command->text.size + WORD_BYTES * cluster->quorum_count;
    for (size_t i = 0; i < cluster->member_count; i++) {
        bytes += MEMBER_BYTES + length(cluster->members[i].address);
    }
    return bytes;
}

bool batch_add(const struct tr_node *node, struct tr_records *batch,
               size_t *bytes, struct tr_record *r)
{
    size_t more = RECORD_BYTES + command_bytes(&r->command) +
                  WORD_BYTES * (r->overrides.count + r->depends.count);
    if (*bytes > 0 && *bytes + more > node->config.batch) {
        return false;
    }

    tr_records_add(batch, r);
    *bytes += more;
    return true;
}
