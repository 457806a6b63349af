/* ids.c - the ids by which a library knows the servers. Layer: hostkit.
 *
 * The entry that removes a server also carries its next id, so all leaders
 * agree on it. The server learns that id from the first message to it. */
#include <inttypes.h>

#include "hostkit/inner.h"

enum { ID_STEP = 100 };

#pragma weak library_needs_new_ids

struct kit_change kit_latest(struct host *host, uint64_t *index)
{
    struct bytes rider = host->state.base_rider;
    for (*index = index_map_last(&host->map); *index > host->state.base_index;
         --*index) {
        if (kit_at(host, *index)->rider.size > 0) {
            rider = kit_at(host, *index)->rider;
            break;
        }
    }
    struct kit_change change = {0};
    if (rider.size == 0) {
        change.voters = lab_first_voters();
        return change;
    }
    enum lab_err error = UNPACK(kit_change, rider, &change);
    LAB_ASSERT(error == LAB_OK);
    return change;
}

void kit_retire(struct kit_change *change, int server)
{
    if (!&library_needs_new_ids || !library_needs_new_ids) {
        return;
    }
    for (; change->ids_count <= (size_t)server; change->ids_count++) {
        size_t count = change->ids_count + 1;
        change->ids = lab_xrealloc(change->ids, count * sizeof(*change->ids));
        change->ids[count - 1].id = count;
    }
    change->ids[server].id += ID_STEP;
}

uint64_t host_id(int server)
{
    struct host *host = kit_host;
    uint64_t index, id = (uint64_t)server + 1;
    LAB_ASSERT(server >= 0 && server < host->config.count);
    pthread_mutex_lock(&host->mu);
    struct kit_change change = kit_latest(host, &index);
    pthread_mutex_unlock(&host->mu);
    if ((size_t)server < change.ids_count) {
        id = change.ids[server].id;
    }
    FREE(kit_change, &change);
    return id;
}

int host_server(uint64_t id)
{
    int server = (int)(id % ID_STEP) - 1;
    return server < kit_host->config.count ? server : -1;
}

const char *host_address(uint64_t id)
{
    static const char names[HOST_MAX_MEMBERS][3] = {
        "0",  "1",  "2",  "3",  "4",  "5",  "6",  "7",  "8",  "9",  "10",
        "11", "12", "13", "14", "15", "16", "17", "18", "19", "20", "21",
        "22", "23", "24", "25", "26", "27", "28", "29", "30", "31"};
    int server = host_server(id);
    if (server < 0) {
        LAB_BUG("host_address() got the id %" PRIu64 ", which no server has",
                id);
    }
    return names[server];
}

bool kit_answers_to(struct host *host, uint64_t id)
{
    if (id <= host->state.id) {
        return id == host->state.id;
    }
    host_sync();
    kit_close_library(host);
    pthread_mutex_lock(&host->mu);
    host->state.id = id;
    host->closed = false;
    host->dirty = true;
    host->barrier = host->begun + 1;
    pthread_mutex_unlock(&host->mu);
    lab_log("host", "the library starts again with the id %" PRIu64, id);
    library_new(id);
    return false; /* the sender repeats it, once all this has been written */
}
