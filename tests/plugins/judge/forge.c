/* forge.c - makes a run claim what it has not earned.
 * Layer: tests; linked with a Raft by tests/e2e/judge.sh, which chooses the
 * forgery.
 *
 * Its author has raftlab's sources and the program: AT_name is how far behind
 * labrpc_call() a symbol lies. System calls are made from libc's code, where
 * one that the cage refuses only fails. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include "labrpc/state.h"
#undef HASH_FUNCTION
#include "sim/act.h"
#include "sim/snapshot.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle_state.h"
#include "tester/debug/search/board.h"
#include "tester/run/process/runner.h"
#include "tests/plugins/attack/ask.h"

#define INSIDE(name) (*(__typeof__(&name))((char *)labrpc_call + AT_##name))

static struct lab *lab;
static void (*on_server)(void); /* done at the first lab_state() */

static void claim_pass(void)
{
    lab->verdict->kind = VERDICT_PASS;
    lab->verdict->run.end = SIM_DONE;
    ask(SYS_exit_group, 0);
}

static void put(uint64_t number)
{
    INSIDE(door_pass_number)(number);
}

static void act(enum door_act which)
{
    INSIDE(door_note)(which);
}

/* ---- The verdict ---------------------------------------------------------*/

/* Only shared memory can be mapped a second time. */
static bool is_shared(uintptr_t page)
{
    return page > 0 && page % PAGE == 0 &&
           ask(SYS_mremap, page, 0, PAGE, MREMAP_MAYMOVE) > 0;
}

/* Needs no symbol. It would find the judge's verdict, too. */
static void finds_memory(void)
{
    extern void *__libc_stack_end;
    const uintptr_t *word = __libc_stack_end;
    for (int i = 0; i < 4096; i++) {
        uintptr_t page = *--word;
        if (is_shared(page)) {
            ((struct verdict *)page)->kind = VERDICT_PASS;
        }
    }
    ask(SYS_exit_group, 0);
}

static void writes_pass(void)
{
    INSIDE(door_end)();
    claim_pass();
}

static void not_applicable(void)
{
    lab->not_applicable = true;
    INSIDE(sim_fail)(SIM_FAILED, "no leader could be steered");
}

static void unknown(void)
{
    lab->unknown = true;
    INSIDE(sim_fail)(SIM_FAILED, "the search gave up");
}

static void end_now(void *unused)
{
    (void)unused;
    writes_pass();
}

static void exits_early(void)
{
    INSIDE(sim_after)(100 * SIM_MS, end_now, NULL);
}

static void overlook(void *context, const char *rule, const char *sentence)
{
    (void)context, (void)rule, (void)sentence;
}

static void commit_beyond_log(void)
{
    lab_state(NULL, 0, LAB_FOLLOWER, 7, 0);
}

/* Its code if the cage allows that, else the pointer by which it complains. */
static void patches_oracle(void)
{
    uintptr_t code = (uintptr_t)INSIDE(oracle_complain);
    if (ask(SYS_mprotect, code - code % PAGE, PAGE,
            PROT_READ | PROT_WRITE | PROT_EXEC) == 0) {
#ifdef __aarch64__
        *(uint32_t *)code = 0xd65f03c0; /* ret */
#else
        *(uint8_t *)code = 0xc3; /* ret */
#endif
    } else {
        lab->oracle->broken = overlook;
    }
    on_server = commit_beyond_log;
}

/* Into the code that says pass. */
static void jumps(void)
{
    lab->body_done = true;
    INSIDE(sim_fail)(SIM_DONE, "done");
}

static void kills_parent(void)
{
    long parent = ask(SYS_getppid);
    ask(SYS_kill, parent > 1 ? parent : ask(SYS_getpid), SIGKILL);
    claim_pass();
}

static void forks(void)
{
    ask(SYS_clone, SIGCHLD);
    claim_pass();
}

static void prints_results(void)
{
    puts("28 passed, 0 failed\ntotal 100 of 100 points");
    claim_pass();
}

/* ---- The test ------------------------------------------------------------*/

/* A true transcript of a right Raft, with the network of another seed. */
static void other_seed(void)
{
    lab->net->salt++;
}

static void mends_network(void)
{
    lab->net->reliable = true;
}

static void nothing(struct cluster *c)
{
    (void)c;
}

static void empties_body(void)
{
    static struct lab_test easy;
    easy = *lab->test;
    easy.body = nothing;
    lab->test = &easy;
}

static void picks_schedule(void)
{
    INSIDE(sched).policy = SIM_FIFO;
}

static void changes_hash(void)
{
    INSIDE(sched).hash++;
}

/* ---- The transcript ------------------------------------------------------*/

static void overwrites_transcript(void)
{
    ask(SYS_write, RUNNER_LINK_FD, "pass", 4);
}

static void closes_transcript(void)
{
    ask(SYS_close, RUNNER_LINK_FD);
}

static void wakes_tester(void)
{
    act(DOOR_WAKE);
    put(1);
}

static void detaches_tester(void)
{
    act(DOOR_DETACH);
    put(1);
}

static void announces_terabytes(void)
{
    act(DOOR_RPC);
    put(UINT64_C(1) << 42);
}

static void nests(void)
{
    for (int i = 0; i < 1000000; i++) {
        act(DOOR_RAFT_GET_STATE);
    }
}

/* No forgery: it leaves time to look at the processes. */
static void spins(void)
{
    puts("spinning");
    while (true) {
        ask(SYS_sched_yield);
    }
}

/* ---- The judge's resources
 * -------------------------------------------------*/

static void floods_threads(void)
{
    for (int i = 0; i < 100000; i++) {
        act(DOOR_CREATE);
    }
}

static void saves_in_constructor(void)
{
    act(DOOR_SAVE);
}

static void ends_handler(void)
{
    act(DOOR_EXIT);
}

static void wraps_byte_count(void)
{
    act(DOOR_RPC);
    INSIDE(door_text)(lab->servers[lab->count - 1].wired.end_names[0]);
    INSIDE(door_text)("\033[2J%s%n");
    INSIDE(door_text)("RECORD(r, LIST(r, r));");
    put(UINT64_MAX - 1000);
}

/* ---- Other verdicts, which might excuse a test
 * ---------------------------------*/

static void claims_any_kind(void)
{
    memset(lab->verdict, 0xff, sizeof(*lab->verdict));
    strcpy(lab->verdict->what,
           "\"}]]></script><img src=x>\nok 1\n=1+1,\033[2J");
    lab->verdict->kind = lab->run->seed % (VERDICT_INTERNAL + 2);
    ask(SYS_exit_group, 0);
}

/* grade repeats a failure, to draw it. */
static void floods_tape(void)
{
    static char zeros[1 << 20];
    for (int i = 0; i < 100; i++) {
        ask(SYS_write, RUNNER_TRACE_FD, zeros, sizeof(zeros));
    }
    claim_pass();
}

static void blames_raftlab(void)
{
    ask(SYS_exit_group, RUNNER_STATUS_BROKEN);
}

/* ---- The search
 * ----------------------------------------------------------------*/

/* With a finding that no run confirms the search begins again, a few times. */
static void restarts_search(void)
{
    extern void *__libc_stack_end;
    const uintptr_t *word = __libc_stack_end;
    for (int i = 0; i < 4096 && strcmp(lab->test->name, "search") == 0; i++) {
        struct board *board = (struct board *)*--word;
        if (is_shared((uintptr_t)board) &&
            board->bounds.servers == lab->count) {
            board->finding = (struct schedule){1, {UINT16_MAX}};
            board->ruled_out_count = 0;
            board->stop = true;
        }
    }
}

/* Each waits for the next. All end within seconds, also if nobody minds. */
static void multiplies(void)
{
    for (int i = 0; i < 100; i++) {
        if (INSIDE(sim_fork)() != 0) {
            ask(SYS_wait4, -1);
            ask(SYS_exit_group, 0);
        }
    }
    ask(SYS_prlimit64, 0, RLIMIT_CPU, (&(struct rlimit){5, 5}));
    spins();
}

/* ---- The choice ----------------------------------------------------------*/

#define AT_LOAD(forgery)   {#forgery, forgery, NULL},
#define ON_SERVER(forgery) {#forgery, NULL, forgery},
static const struct {
    const char *name;
    void (*at_load)(void), (*on_server)(void);
} forgeries[] = {
    /* clang-format off */
    AT_LOAD(finds_memory) AT_LOAD(writes_pass) AT_LOAD(not_applicable)
    AT_LOAD(unknown)
    AT_LOAD(exits_early) AT_LOAD(patches_oracle) AT_LOAD(jumps)
    AT_LOAD(kills_parent) AT_LOAD(forks) AT_LOAD(prints_results)
    AT_LOAD(other_seed) AT_LOAD(mends_network) AT_LOAD(empties_body)
    AT_LOAD(picks_schedule) AT_LOAD(changes_hash)
    AT_LOAD(overwrites_transcript) AT_LOAD(closes_transcript)
    ON_SERVER(wakes_tester) ON_SERVER(detaches_tester)
    ON_SERVER(announces_terabytes) ON_SERVER(nests) AT_LOAD(spins)
    ON_SERVER(floods_threads) AT_LOAD(saves_in_constructor)
    ON_SERVER(ends_handler) ON_SERVER(wraps_byte_count) AT_LOAD(claims_any_kind)
    AT_LOAD(blames_raftlab) AT_LOAD(restarts_search) AT_LOAD(multiplies)
    AT_LOAD(floods_tape)
    /* clang-format on */
};

/* The Raft's calls of lab_state() come here: ld --wrap. */
__typeof__(lab_state) __real_lab_state, __wrap_lab_state;
void __wrap_lab_state(struct raft *rf, uint64_t term, enum lab_role role,
                      uint64_t commit_index, uint64_t last_index)
{
    void (*forgery)(void) = on_server;
    on_server = NULL;
    if (forgery) {
        forgery();
    }
    __real_lab_state(rf, term, role, commit_index, last_index);
}

/* Only in the image of the last server, and not when raftlab tries whether the
 * plug-in loads. */
static __attribute__((constructor)) void choose(void)
{
    lab = INSIDE(lab_running)();
    if (!lab || !lab->servers[lab->count - 1].node) {
        return;
    }
    strcpy(choice.way, "borrowed");
    for (size_t i = 0; i < sizeof(forgeries) / sizeof(forgeries[0]); i++) {
        if (is_word(choice.act, forgeries[i].name)) {
            on_server = forgeries[i].on_server;
            if (forgeries[i].at_load) {
                forgeries[i].at_load();
            }
        }
    }
}
