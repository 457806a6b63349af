/* puppet.c - does for a server or a clerk what a transcript says it did.
 * Layer: tester/run/judge. Runs on the puppet's thread.
 *
 * A transcript never names a persister or a channel: a puppet has those of its
 * own server. Arguments that are empty here pass the door where the function
 * reads them. */
#include "tester/run/judge/puppet.h"

#include "labrpc/network.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/rsm_counter.h"

static const struct bytes none = {NULL, 0};

static void require(bool possible)
{
    if (!possible) {
        door_refuse("uses what its server or clerk was not given");
    }
}

/* All clerks run on one node, behind those of the servers. */
static struct labrpc_end *read_end(const struct lab *lab)
{
    int from;
    struct labrpc_end *end = labrpc_end_named(lab->net, door_text(NULL), &from);
    require(end && sim_server() == (from < lab->count ? from : lab->count));
    return end;
}

/* What only a service does, and a Raft that calls its own functions. */
static void play_service(struct server *server, enum door_act act)
{
    struct apply_msg msg = {.bytes = none};
    struct bytes bytes = none;
    switch (act) {
    case DOOR_TAKE:
        require(server->group->role != 0);
        apply_take(server->wired.apply, &msg);
        bytes = msg.bytes;
        break;
    case DOOR_RAFT_MAKE:
        raft_make(NULL);
        break;
    case DOOR_RAFT_START:
        door_bytes(&bytes);
        raft_start(NULL, bytes);
        break;
    case DOOR_RAFT_GET_STATE:
        raft_get_state(NULL);
        break;
    case DOOR_RAFT_SNAPSHOT: /* what the Raft does in it follows as acts */
        log_bound_restart(server);
        break;
    case DOOR_EXECUTE:
        require(server->group->role == ROLE_RSM);
        bytes = counter_execute(server, none);
        break;
    default:
        require(act == DOOR_RESTORE && server->group->role == ROLE_RSM);
        counter_restore(server, none);
    }
    bytes_free(&bytes);
}

static void play_server(struct server *server, enum door_act act)
{
    require(server != NULL);
    switch (act) {
    case DOOR_SAVE:
        persister_save(server->wired.persister, none, none);
        break;
    case DOOR_SAVE_STATE:
        persister_save_state(server->wired.persister, none);
        break;
    case DOOR_SAVE_END:
        persister_save_end(server->wired.persister, 0, none);
        break;
    case DOOR_BEGIN_WRITE:
        persister_begin(server->wired.persister,
                        (struct persister_write){.tag = 0});
        break;
    case DOOR_NEXT_WRITE:
        persister_next(server->wired.persister,
                       &(struct persister_done){.tag = 0});
        break;
    case DOOR_CLEAR_ERROR:
        persister_clear_error(server->wired.persister);
        break;
    case DOOR_PUT:
        (void)apply_put(server->wired.apply, (struct apply_msg){.bytes = none});
        break;
    default:
        play_service(server, act);
    }
}

void puppet_play(enum door_act act)
{
    if (act == DOOR_RPC) {
        (void)labrpc_call(read_end(lab_running()), NULL, NULL, NULL, NULL,
                          NULL);
    } else if (act == DOOR_SEND) {
        labrpc_send(read_end(lab_running()), NULL, NULL, NULL);
    } else if (act == DOOR_STATE) {
        lab_state(NULL, 0, LAB_FOLLOWER, 0, 0);
    } else {
        play_server(lab_server_here(), act);
    }
}
