/* links.c - the state of all links of a run, as rows of its sheet.
 * Layer: tester/debug/view. See links.h.
 *
 * A scenario opens and cuts flows in every step, so only its lasting links
 * count. Other tests, such as the swarm, cut links by setting flows. */
#include "tester/debug/view/links.h"

#include <string.h>

#include "labrpc/flow.h"

static bool has_args(const struct event_step *step, int count)
{
    int found = 0;
    while (found < count && step->args[found].name) {
        found++;
    }
    return found == count;
}

/* Its arguments: the receiver, the kinds, the fate. */
static void take(uint8_t from[RING_SERVERS_MAX][2], const struct step_arg *args)
{
    int64_t to = args[0].value, fate = args[2].value;
    for (int is_reply = 0; is_reply < 2; is_reply++) {
        if (to >= 0 && to < RING_SERVERS_MAX &&
            (args[1].value >> is_reply & 1)) {
            from[to][is_reply] = fate == FLOW_DROP || fate == FLOW_STASH ? 1
                                 : fate == FLOW_HOLD                     ? 2
                                                                         : 0;
        }
    }
}

static void tell(struct view_links *links, struct view_sheet *sheet,
                 int servers)
{
    char now[sizeof(links->told)] = "";
    for (int i = 0; i < servers * servers; i++) {
        const uint8_t *link =
            (links->in_scenario ? links->lasting
                                : links->flows)[i / servers][i % servers];
        now[i] = (char)('0' + link[0] + 3 * link[1]);
    }
    bool same = links->told[0] ? strcmp(now, links->told) == 0
                               : now[strspn(now, "0")] == '\0';
    if (!same) {
        memcpy(links->told, now, sizeof(now));
        sheet_add(sheet, (struct row){.kind = ROW_FAULT,
                                      .rank = RANK_DATA,
                                      .at = links->changed_at,
                                      .lane = -1,
                                      .item = {sheet_text(sheet, "links"),
                                               sheet_text(sheet, now)},
                                      .number = {links->stopped != 0}});
    }
    links->changed = false;
}

void links_read(struct view_links *links, struct view_sheet *sheet, int servers,
                const struct event *event)
{
    const struct event_step *step = &event->step;
    bool on_server = event->kind == EVENT_STEP && event->server >= 0 &&
                     event->server < servers;
    if (servers > RING_SERVERS_MAX) {
        return;
    }
    bool lasts = on_server && strcmp(step->name, "link") == 0;
    if (on_server && has_args(step, 3) &&
        (lasts || strcmp(step->name, "set_flow") == 0)) {
        take((lasts ? links->lasting : links->flows)[event->server],
             step->args);
    } else if (on_server && has_args(step, 1) &&
               strcmp(step->name, "set_clock") == 0) {
        links->stopped &= ~(1U << event->server);
        links->stopped |= (unsigned)(step->args[0].value == 0) << event->server;
        return;
    } else if (event->kind == EVENT_THREAD && !links->in_scenario &&
               strcmp(step->name, "scenario_step") == 0) {
        links->in_scenario = true;
    } else {
        if (links->changed) {
            tell(links, sheet, servers);
        }
        return;
    }
    links->changed = true;
    links->changed_at = (int64_t)(event->at / SIM_US);
}
