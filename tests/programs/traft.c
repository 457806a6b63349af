/* traft.c - the only member of a cluster elects itself.
 * Layer: tests. */
#include <stdio.h>

#include "traft/traft.h"

int main(void)
{
    struct tr_cluster cluster = tr_cluster_of((int64_t[]){1}, 1);
    struct tr_config config = {.id = 1, .cluster = &cluster, .ordered = true};
    struct tr_node *node = tr_node_new(&config, NULL, 0);
    for (int i = 0; i < 10; i++) {
        tr_node_tick(node, tr_node_deadline(node));
        struct tr_effects effects = tr_node_take(node);
        tr_effects_release(&effects);
    }
    puts(tr_node_status(node).role == TR_LEADER ? "leader" : "no leader");
    tr_node_free(node);
    tr_cluster_release(&cluster);
    return 0;
}
