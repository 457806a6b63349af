/* door.c - records what the code under test does, and replays it.
 * Layer: sim. One OS thread runs all threads, so one sequence holds the acts of
 * all, and the scheduler of a replay asks for them in the same order. */
#include "sim/door.h"

#include <string.h>

#include "base/assert.h"
#include "sim/act.h"
#include "sim/fiber.h"
#include "sim/plugin_image.h"
#include "sim/real/mode.h"
#include "sim/transcript.h"

enum door_mode door_mode;

static struct {
    uint64_t thread; /* whose acts pass */
    door_player player;
    const char *refusal;
} door;

static const char ends_early[] = "ends before the test does";

/* ---- Recording -----------------------------------------------------------*/

void door_record(int fd, const struct sim_profile *profile)
{
    door_mode = DOOR_RECORDS;
    transcript_open(fd);
    transcript_put(profile, profile ? sizeof(*profile) : 0);
}

static __attribute__((noinline)) void note_thread(void)
{
    door.thread = sched.current->number;
    transcript_put_number(DOOR_THREAD);
    transcript_put_number(door.thread);
}

void door_note(enum door_act act)
{
    if (door.thread != sched.current->number) {
        note_thread();
    }
    transcript_put_number(act);
}

bool door_note_own(enum door_act act)
{
    bool own = sched.current->node || plugin_loading();
    if (own) {
        door_note(act);
    }
    return own;
}

/* ---- Replaying -----------------------------------------------------------*/

void door_replay(int fd, struct sim_profile *profile, door_player player)
{
    door_mode = DOOR_REPLAYS;
    door.player = player;
    if (!real_on()) {
        fiber_spare_guards(); /* door_play() limits the depth */
    }
    transcript_open(fd);
    const void *recorded = profile ? transcript_take(sizeof(*profile)) : NULL;
    if (recorded) { /* any counts give a schedule that the policy allows */
        memcpy(profile, recorded, sizeof(*profile));
    }
}

void door_refuse(const char *why)
{
    door.refusal = why;
    sim_fail(SIM_MISUSE, "its transcript %s", why);
}

const char *door_refusal(void)
{
    return door.refusal;
}

static uint64_t next_number(void)
{
    uint64_t number;
    if (!transcript_take_number(&number)) {
        door_refuse(ends_early);
    }
    return number;
}

static enum door_act next_act(void)
{
    uint64_t act = next_number();
    if (act == DOOR_THREAD) {
        door.thread = next_number();
        act = next_number();
    }
    if (act == DOOR_END) {
        door_refuse(ends_early);
    }
    if (act <= DOOR_THREAD || act >= DOOR_ACTS) {
        door_refuse("is damaged");
    }
    if (door.thread != sched.current->number) {
        door_refuse("lets another thread run than this seed does");
    }
    return (enum door_act)act;
}

void door_play(void)
{
    if (real_on()) {
        LAB_BUG("a run on real threads cannot be replayed");
    }
    /* Some acts call the code under test again. */
    uintptr_t frame = (uintptr_t)__builtin_frame_address(0);
    if (frame - (uintptr_t)sched.current->stack < FIBER_STACK_BYTES / 8) {
        door_refuse("nests calls without end");
    }
    for (enum door_act act; (act = next_act()) != DOOR_RETURN;) {
        if (act < DOOR_RPC) {
            act_play(act);
        } else {
            door.player(act);
        }
    }
}

static const char *check_end(void)
{
    uint64_t act, hash;
    if (!transcript_take_number(&act) || !transcript_take_number(&hash)) {
        return ends_early;
    }
    if (act != DOOR_END || transcript_take(1)) {
        return "goes on after the end of the test";
    }
    return hash == sched.hash ? NULL : "has other events than this seed gives";
}

/* ---- Both ----------------------------------------------------------------*/

void door_end(void)
{
    if (door_mode == DOOR_UNWATCHED) {
        return; /* no write: real threads read the mode without a lock */
    }
    if (door_mode == DOOR_RECORDS) {
        transcript_put_number(DOOR_END);
        transcript_put_number(sched.hash);
        transcript_close();
    } else if (!door.refusal) {
        door.refusal = check_end();
    }
    door_mode = DOOR_UNWATCHED;
}

uint64_t door_pass_number(uint64_t number)
{
    if (door_replays()) {
        return next_number();
    }
    transcript_put_number(number);
    return number;
}

struct bytes door_pass_view(struct bytes bytes)
{
    bytes.size = door_pass_number(bytes.size);
    if (!door_replays()) {
        transcript_put(bytes.data, bytes.size);
    } else if (!(bytes.data = transcript_take(bytes.size))) {
        door_refuse(ends_early);
    }
    return bytes;
}

const char *door_text(const char *text)
{
    size_t size = door_mode == DOOR_RECORDS ? strlen(text) + 1 : 0;
    struct bytes passed = door_view(bytes_of(text, size));
    if (!door_replays()) {
        return text;
    }
    if (passed.size == 0 || passed.data[passed.size - 1] != '\0') {
        door_refuse("is damaged");
    }
    return (const char *)passed.data;
}

void *door_handle(void *handle)
{
    static max_align_t stand_in;
    return door_number(handle != NULL) == 0 ? NULL
           : door_replays()                 ? &stand_in
                                            : handle;
}

void door_bytes(struct bytes *owned)
{
    struct bytes passed = door_view(*owned);
    if (door_replays()) {
        *owned = bytes_copy(passed);
    }
}
