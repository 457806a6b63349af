/* rsm_counter.c - the state machine that tests of rsm.h replicate: a counter.
 * Layer: tester/cluster/harness. Runs on threads of the server; nothing in it
 * waits. */
#include "tester/cluster/harness/rsm_counter.h"

#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"

/* The operation of a command; '?' if the bytes are no command. */
static char operation_of(struct bytes command)
{
    bool valid = command.size == COUNTER_BYTES;
    for (size_t i = 0; i < command.size; i++) {
        valid = valid && command.data[i] == command.data[0];
    }
    return valid ? (char)command.data[0] : '?';
}

static uint8_t echo_byte(size_t size, size_t at)
{
    return (uint8_t)(at * (2 * size + 1) + at / 256);
}

struct bytes counter_echo(size_t size)
{
    struct bytes command = {lab_xmalloc(size), size};
    for (size_t i = 0; i < size; i++) {
        command.data[i] = echo_byte(size, i);
    }
    return command;
}

static bool is_echo(struct bytes command)
{
    bool valid = command.size > 0 && command.size != COUNTER_BYTES;
    for (size_t i = 0; valid && i < command.size; i++) {
        valid = command.data[i] == echo_byte(command.size, i);
    }
    return valid;
}

bool counter_is_command(struct bytes command)
{
    char operation = operation_of(command);
    return is_echo(command) || operation == COUNTER_INC ||
           operation == COUNTER_NULL || operation == COUNTER_DEC;
}

struct bytes counter_increment(void)
{
    struct bytes command = {lab_xmalloc(COUNTER_BYTES), COUNTER_BYTES};
    memset(command.data, COUNTER_INC, COUNTER_BYTES);
    return command;
}

/* The result is the value after the command. */
struct bytes counter_execute(void *self, struct bytes command)
{
    struct server *server = self;
    door_act(DOOR_EXECUTE);
    command = door_view(command);
    if (is_echo(command)) {
        return bytes_copy(bytes_of(command.data + 1, command.size - 1));
    }
    switch (operation_of(command)) {
    case COUNTER_INC:
        server->counter++;
        break;
    case COUNTER_NULL:
        break;
    case COUNTER_DEC:
        lab_fail(server->lab, "no commit without a majority",
                 "a command was executed that only a leader without a "
                 "majority had accepted");
    default:
        lab_fail(server->lab, "commands are kept",
                 "the rsm passed bytes to the machine that are not a command "
                 "of this test");
    }
    return bytes_copy(bytes_of(&server->counter, sizeof(server->counter)));
}

static struct bytes snapshot(void *self)
{
    struct server *server = self;
    return bytes_copy(bytes_of(&server->counter, sizeof(server->counter)));
}

void counter_restore(void *self, struct bytes from)
{
    struct server *server = self;
    door_act(DOOR_RESTORE);
    from = door_view(from);
    if (from.size != sizeof(server->counter)) {
        lab_fail(server->lab, "snapshot content",
                 "the rsm passed a snapshot to the machine that it has never "
                 "made");
    }
    memcpy(&server->counter, from.data, sizeof(server->counter));
}

struct rsm_machine counter_machine(struct server *server)
{
    LAB_ASSERT(server->making);
    server->counter = 0;
    return (struct rsm_machine){
        .self = server,
        .execute = counter_execute,
        .snapshot = snapshot,
        .restore = counter_restore,
    };
}
