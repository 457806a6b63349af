/* breach.c - the first moment at which the saved logs were wrong.
 * Layer: tester/debug/shrink. See breach.h. */
#include "tester/debug/shrink/breach.h"

#include <inttypes.h>
#include <string.h>

#include "tester/cluster/scenario/format/scenario.h"

struct disks {
    struct breach breach;
    int count;
    struct disk {
        struct bytes state;
        size_t found_at;  /* the command before: the next is not far */
        uint64_t covered; /* its snapshot ends here at the latest */
        struct lab_state_report report;
    } of[SCENARIO_SERVERS_MAX];
    struct bytes command; /* the last that was applied, and is in a save */
    uint64_t index;
    uint64_t term;    /* it was committed in this one at the latest */
    uint64_t applied; /* the highest index */
};

static bool contains(struct disk *disk, struct bytes command)
{
    const size_t starts[] = {disk->found_at, 0};
    for (size_t i = 0; i < 2; i++) {
        const uint8_t *at = starts[i] >= disk->state.size
                                ? NULL
                                : memmem(disk->state.data + starts[i],
                                         disk->state.size - starts[i],
                                         command.data, command.size);
        if (at) {
            disk->found_at = (size_t)(at - disk->state.data);
            return true;
        }
    }
    return false;
}

static bool holds(struct disks *disks, int server)
{
    struct disk *disk = &disks->of[server];
    return disk->covered >= disks->index || contains(disk, disks->command);
}

static void check_majority(struct disks *disks, const struct event *event,
                           const char *does)
{
    int holders = 0;
    for (int i = 0; i < disks->count && 2 * holders <= disks->count; i++) {
        holders += holds(disks, i);
    }
    if (2 * holders <= disks->count) {
        disks->breach.at = event->at;
        snprintf(disks->breach.sentence, sizeof(disks->breach.sentence),
                 "server %d %s the entry at index %" PRIu64
                 ", which counts as committed, and only %d of %d servers have "
                 "it saved",
                 event->server, does, disks->index, holders, disks->count);
    }
}

static void see_apply(struct disks *disks, const struct event *event)
{
    const struct apply_msg *msg = event->apply.msg;
    bool saved = false;
    if (msg->is_snapshot || msg->index <= disks->applied) {
        return;
    }
    disks->applied = msg->index;
    for (int i = 0; i < disks->count && !saved && msg->bytes.size > 0; i++) {
        saved = contains(&disks->of[i], msg->bytes);
    }
    if (saved) {
        bytes_free(&disks->command);
        disks->command = bytes_copy(msg->bytes);
        disks->index = msg->index;
        disks->term = disks->of[event->server].report.term;
        disks->breach.readable = true;
        check_majority(disks, event, "applies");
    }
}

static void see_save(struct disks *disks, const struct event *event)
{
    struct disk *disk = &disks->of[event->server];
    bytes_free(&disk->state);
    disk->state = bytes_copy(event->save->state);
    if (event->save->has_snapshot && event->save->snapshot.size > 0) {
        disk->covered = disks->applied;
    }
    check_majority(disks, event, "saves a log without");
}

static void see_state(struct disks *disks, const struct event *event)
{
    struct lab_state_report *report = &disks->of[event->server].report;
    bool elected =
        event->state->role == LAB_LEADER && report->role != LAB_LEADER;
    *report = *event->state;
    if (elected && report->term > disks->term && !holds(disks, event->server)) {
        disks->breach.at = event->at;
        snprintf(disks->breach.sentence, sizeof(disks->breach.sentence),
                 "server %d becomes leader of term %" PRIu64
                 " without the entry at index %" PRIu64
                 ", which was applied in term %" PRIu64,
                 event->server, report->term, disks->index, disks->term);
    }
}

struct breach breach_find(struct tape *tape)
{
    struct disks disks = {.count = tape_head(tape)->servers};
    const struct event *event;
    while (disks.count <= SCENARIO_SERVERS_MAX && disks.breach.at == 0 &&
           (event = tape_next(tape))) {
        if (event->kind == EVENT_THREAD &&
            strcmp(event->step.name, "group") == 0) {
            break; /* these servers share no log */
        }
        if (event->server < 0 || event->server >= disks.count) {
            continue;
        }
        if (event->kind == EVENT_APPLY) {
            see_apply(&disks, event);
        } else if (event->kind == EVENT_SAVE) {
            see_save(&disks, event);
        } else if (event->kind == EVENT_STATE) {
            see_state(&disks, event);
        }
    }
    for (int i = 0; i < SCENARIO_SERVERS_MAX; i++) {
        bytes_free(&disks.of[i].state);
    }
    bytes_free(&disks.command);
    return disks.breach;
}
