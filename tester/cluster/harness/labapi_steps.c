/* labapi_steps.c - the steps of labapi/test.h, by those of the harness.
 * Layer: tester/cluster/harness. The harness asserts what a step needs; here a
 * mistake of a course's test gets a sentence and its line instead. */
#include "tester/cluster/harness/own.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/cluster/harness/blame.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/values.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/rotation.h"
#include "tester/cluster/harness/subject.h"

void own_check_server(struct cluster *c, int server)
{
    if (!c->lab->servers) {
        own_mistake(c, "there are no servers yet in .setup");
    }
    if (server < 0 || server >= c->lab->count) {
        own_mistake(c, "there is no server %d among its %d", server,
                    c->lab->count);
    }
}

void own_check_range(struct cluster *c, const char *name, int value, int least,
                     int most)
{
    if (value < least || value > most) {
        own_mistake(c, "%s is %d, but must be from %d to %d", name, value,
                    least, most);
    }
}

struct cluster *test_at(struct cluster *c, const char *file, int line)
{
    own_step();
    return cluster_at(c, file, line);
}

struct sentence {
    char text[512];
};

/* Arguments may be a student's bytes, which verdict_check.h cleans. */
[[gnu::format(printf, 1, 0)]] static struct sentence
sentence_of(const char *format, va_list arguments)
{
    struct sentence sentence;
    OWNED char *converted = text_as_utf8(format);
    vsnprintf(sentence.text, sizeof(sentence.text), converted, arguments);
    return sentence;
}

void own_fail(struct cluster *c, const struct test_rule *rule,
              const char *sentence)
{
    test_note_rule(rule);
    c->lab->by_own_rule = true;
    cluster_fail(c, own_rule_name(rule).text, "%s", sentence);
}

[[noreturn]] static void fail_requirement(struct cluster *c,
                                          const struct test_rule *rule,
                                          const char *sentence)
{
    own_check_history(); /* an earlier violation may be the cause */
    own_note_subject(rule);
    if (c->lab->counted_at == sim_now() && sim_now() > 0 &&
        !failure_subject()->kind && !failure_subject()->role) {
        subject_is_call(-1, 0);
    }
    own_fail(c, rule, sentence);
}

void test_fail(struct cluster *c, const struct test_rule *rule,
               const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct sentence sentence = sentence_of(format, arguments);
    va_end(arguments);
    fail_requirement(c, rule, sentence.text);
}

void test_break_form(struct cluster *c, const struct test_rule *rule,
                     const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct sentence sentence = sentence_of(format, arguments);
    va_end(arguments);

    struct own_rule_name name = own_rule_name(rule);
    struct breach breach = {name.text, sentence.text, .is_of_form = true};
    if (!blame_elsewhere(c->lab, breach)) {
        fail_requirement(c, rule, sentence.text);
    }
    subject_forget(); /* or it would be taken for that of a later failure */
}

void test_does_not_apply(struct cluster *c, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct sentence reason = sentence_of(format, arguments);
    va_end(arguments);
    own_check_history();
    lab_not_applicable(c->lab, "situation not reached", reason.text);
}

void test_warn_of_part(struct cluster *c, const char *part,
                       const struct test_rule *rule, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct sentence sentence = sentence_of(format, arguments);
    va_end(arguments);

    char lower[80];
    snprintf(lower, sizeof(lower), "part %s", part);
    struct own_rule_name name = own_rule_name(rule);
    blame_elsewhere(c->lab, (struct breach){name.text, sentence.text, lower,
                                            rule->is_of_form});
}

void test_only_warn(struct cluster *c)
{
    bool before = sim_set_course_code(false); /* the check may take long */
    history_check_rest(c); /* or an earlier violation would only warn */
    own_check_history();
    sim_set_course_code(before);
    only_warn(c);
}

/* ---- Chance and threads --------------------------------------------------*/

uint64_t test_random(struct cluster *c, uint64_t bound)
{
    if (bound == 0) {
        own_mistake(c, "lab_random() needs a bound above 0");
    }
    return lab_random(c, bound);
}

int test_role(struct cluster *c, int role, int count)
{
    if (role < 0 || role >= count) {
        own_mistake(c, "lab_role() needs a role from 0 to below its count");
    }
    return number_in_role(c, role, count);
}

void test_join(struct helper *helper)
{
    own_step();
    join(helper);
}

/* ---- Faults --------------------------------------------------------------*/

void test_step(struct cluster *c, enum test_step step, int server)
{
    static void (*const steps[])(struct cluster *, int) = {
        [TEST_CRASH] = cluster_crash,
        [TEST_RESTART] = cluster_restart,
        [TEST_DISCONNECT] = cluster_disconnect,
        [TEST_CONNECT] = cluster_connect,
        [TEST_PAUSE] = pause_server,
        [TEST_RESUME] = resume_server,
        [TEST_EXIT] = cluster_exit,
    };
    own_check_server(c, server);
    steps[step](c, server);
}

void test_restart_some(struct cluster *c, unsigned set)
{
    for (int server = 0; server < c->lab->count; server++) {
        if ((set & SERVER(server)) && lab_random(c, 2) == 0) {
            test_step(c, TEST_RESTART, server);
        }
    }
}

void test_partition(struct cluster *c, unsigned set)
{
    own_check_server(c, 0);
    if (set == 0) {
        cluster_connect_all(c);
    } else {
        cluster_partition(c, SIDE_OF(set));
    }
}

void test_cut_calls(struct cluster *c, int from, int to)
{
    own_check_server(c, from);
    own_check_server(c, to);
    cluster_cut_calls(c, from, to);
}

void test_set_reliable(struct cluster *c, bool yes)
{
    set_reliable(c, yes);
}

void test_set_late(struct cluster *c, unsigned per_1000)
{
    if (per_1000 > 1000) {
        own_mistake(c, "set_late_messages() takes a number up to 1000");
    }
    set_late(c, (struct labrpc_late){per_1000, per_1000, per_1000});
}

void own_need_virtual_time(struct cluster *c)
{
    own_check_server(c, 0);
    if (sim_is_real()) {
        lab_not_applicable(
            c->lab, "begin",
            "real threads allow no control of single messages or clocks");
    }
}

void test_set_delay(struct cluster *c, unsigned most_ms)
{
    own_need_virtual_time(c);
    if (most_ms > DISTURBANCE_MS_MOST) {
        own_mistake(c, "set_delay() takes at most %d ms", DISTURBANCE_MS_MOST);
    }
    disturb_messages(c, (struct disturbance){
                            .servers = SERVER(c->lab->count) - 1,
                            .faults = DELAY_REQUEST | DELAY_REPLY,
                            .per_1000 = most_ms > 0 ? 1000 : 0,
                            .most_ms = (int)most_ms,
                        });
}

void test_crash_at(struct cluster *c, int server, int point, int nth)
{
    static const enum sim_stop_point points[CRASH_POINTS] = {
        [CRASH_BEFORE_SAVE] = SIM_BEFORE_SAVE,
        [CRASH_AFTER_SAVE] = SIM_AFTER_SAVE,
        [CRASH_BEFORE_REQUEST] = SIM_BEFORE_SEND,
        [CRASH_AFTER_REQUEST] = SIM_AFTER_SEND,
        [CRASH_BEFORE_REPLY] = SIM_BEFORE_REPLY,
        [CRASH_AFTER_REPLY] = SIM_AFTER_REPLY,
    };
    own_need_virtual_time(c);
    own_check_server(c, server);
    if (point < 0 || point >= CRASH_POINTS || nth < 0) {
        own_mistake(c, "crash_at_point() takes a point below CRASH_POINTS, and "
                       "no negative number");
    }
    crash_at(c, server, points[point], (uint64_t)nth);
    if (nth == 0) {
        sleep_ms(1); /* a server that has just stopped is about to crash */
    }
}

static int traps_set;

int test_hold(struct cluster *c, enum test_hold kind, int from, int to, int nth)
{
    static const enum trap_kind kinds[] = {
        [TEST_HELD_REQUEST] = TRAP_REQUEST,
        [TEST_HELD_REPLY] = TRAP_REPLY,
        [TEST_ORPHANED_REQUEST] = TRAP_ORPHAN,
    };
    own_need_virtual_time(c);
    own_check_server(c, from);
    own_check_server(c, to);
    if (nth < 1) {
        own_mistake(c, "message_hold() counts messages from 1, not %d", nth);
    }
    if (traps_set == TRAPS_MAX) {
        own_mistake(c, "a run may call message_hold() %d times", TRAPS_MAX);
    }
    set_trap(c, traps_set, (struct trap){from, to, kinds[kind], nth});
    return traps_set++;
}

int test_hold_any(struct cluster *c, int caller, int callee)
{
    int nth = lab_random(c, 3) == 0 ? 2 : 1;
    uint64_t kind = lab_random(c, 4);
    bool is_outward = lab_random(c, 4) > 0;
    int from = is_outward ? caller : callee, to = is_outward ? callee : caller;
    return kind < 2    ? test_hold(c, TEST_HELD_REQUEST, from, to, nth)
           : kind == 2 ? test_hold(c, TEST_ORPHANED_REQUEST, from, to, nth)
                       : test_hold(c, TEST_HELD_REPLY, to, from, nth);
}

static void check_trap(struct cluster *c, int number)
{
    if (number < 0 || number >= traps_set) {
        own_mistake(c, "message_hold() has not returned the number %d", number);
    }
}

bool test_is_held(struct cluster *c, int number)
{
    check_trap(c, number);
    return trap_has_message(number);
}

void test_release(struct cluster *c, int number)
{
    check_trap(c, number);
    open_trap(c, number);
}

int test_size(struct cluster *c)
{
    return c->lab->count;
}

uint64_t test_life(struct cluster *c, int server)
{
    return test_measure(c, TEST_RUNS, server) ? c->lab->servers[server].life
                                              : 0;
}

uint64_t test_saved_bytes(struct cluster *c, int server)
{
    own_check_server(c, server);
    struct persister *persister = lab_server(c->lab, server)->wired.persister;
    return persister_state_bytes(persister) +
           persister_snapshot_bytes(persister);
}

uint64_t test_measure(struct cluster *c, enum test_measure what, int server)
{
    own_check_server(c, server);
    const struct server *measured = lab_server(c->lab, server);
    if (!server_runs(measured)) {
        return 0;
    }
    return what == TEST_RUNS ? 1
           : what == TEST_RPCS
               ? labrpc_count(c->lab->net, measured->wired.name)
               : door_number(sim_node_heap_bytes(measured->node));
}

/* ---- Clerks --------------------------------------------------------------*/

static void need_clerks(struct cluster *c)
{
    if (!c->lab->clients) {
        own_mistake(c, "none of its servers is of a kind with clerks");
    }
}

void own_require_kind(struct cluster *c, enum role kind)
{
    for (int i = 0; role_is_own(kind) && i < c->lab->count; i++) {
        const struct service_impl *service = &c->lab->servers[i].service;
        if (service->role == kind && !service->kv_make) {
            cluster_fail(c, "a server is made",
                         "this test needs %s, which the solution lacks",
                         role_info(kind)->what);
        }
    }
}

struct client *test_client_new(struct cluster *c)
{
    own_require_kind(c, c->lab->test->service);
    need_clerks(c);
    return client_new(c, NULL);
}

void test_reach(struct cluster *c, struct client *client, unsigned set)
{
    client_connect(c, client, SIDE_OF(set));
}

static void need_idle(struct cluster *c, const struct client *client)
{
    if (client->calls) {
        own_mistake(c, "two threads use client %d at once", client->number);
    }
}

struct bytes test_get(struct cluster *c, struct client *client, const char *key)
{
    need_idle(c, client);
    return client_get(c, client, key);
}

void test_use(struct cluster *c, enum test_use use, struct client *client,
              const char *key, const char *value)
{
    need_idle(c, client);
    if (use == TEST_APPEND && client->impl->versioned_put) {
        own_mistake(c, "the clerks of this lab cannot append");
    }
    (use == TEST_PUT      ? client_put
     : use == TEST_APPEND ? client_append
                          : client_check)(c, client, key, value);
}

struct kv_workload *test_load_new(struct cluster *c, int clients, int keys)
{
    own_require_kind(c, c->lab->test->service);
    need_clerks(c);
    if (clients < 1 || clients > WORKLOAD_CLIENTS_MAX || keys < 1 ||
        keys > WORKLOAD_KEYS_MAX) {
        own_mistake(c, "kv_load_new() takes 1 to %d clients and 1 to %d keys",
                    WORKLOAD_CLIENTS_MAX, WORKLOAD_KEYS_MAX);
    }
    return workload_new(c, clients, keys);
}

static void need_load(struct cluster *c, const struct kv_workload *load)
{
    if (!load) {
        own_mistake(c, "the load is NULL; make it with kv_load_new()");
    }
}

void test_load_start(struct cluster *c, struct kv_workload *load,
                     uint64_t pause_ms)
{
    const struct client *client;
    need_load(c, load);
    if (workload_is_busy(load)) {
        own_mistake(c, "the load is still running; each round of an episode "
                       "starts its .load, so call kv_load_stop() in .settle");
    }
    for (int i = 0; (client = workload_client(load, i)) != NULL; i++) {
        need_idle(c, client);
    }
    workload_start(c, load, pause_ms);
}

void test_load_stop(struct cluster *c, struct kv_workload *load,
                    uint64_t wait_ms, const struct test_rule *rule)
{
    need_load(c, load);
    if (!workload_is_busy(load)) {
        own_mistake(c, "the load is not running; call kv_load_start(), or give "
                       "it to play_episode() as .load");
    }
    test_note_rule(rule);
    if (!workload_stop(load, wait_ms)) {
        test_fail(c, rule, "an operation has not returned within %g s",
                  (double)wait_ms / 1000);
    }
}

struct client *test_load_client(struct cluster *c, struct kv_workload *load,
                                int number)
{
    need_load(c, load);
    struct client *client = workload_client(load, number);
    if (!client) {
        own_mistake(c, "the load has no client %d", number);
    }
    return client;
}

void test_load_read(struct cluster *c, struct kv_workload *load,
                    struct client *client)
{
    need_load(c, load);
    need_idle(c, client);
    workload_read_all(c, load, client);
}

struct fault_call {
    void (*fault)(struct cluster *c);
};

static void call_fault(struct cluster *c, void *argument)
{
    struct cluster own = *c;
    ((const struct fault_call *)argument)->fault(c);
    cluster_at(c, own.file, own.line);
}

void test_any_bytes(struct cluster *c, void (*fault)(struct cluster *c))
{
    own_require_kind(c, c->lab->test->service);
    need_clerks(c);
    values_test(c, fault ? call_fault : NULL, &(struct fault_call){fault},
                "the test's faults");
}

void test_check_history(struct cluster *c)
{
    need_clerks(c);
    bool before = sim_set_course_code(false); /* the check may take long */
    cluster_check_linearizable(c);
    sim_set_course_code(before);
}

/* ---- Raft ----------------------------------------------------------------*/

int test_leader(struct cluster *c)
{
    if (!role_has_raft(c->lab->test->service)) {
        own_mistake(c, "check_one_leader() needs a Raft");
    }
    return cluster_check_one_leader(c);
}

static void need_bare_raft(struct cluster *c)
{
    if (c->lab->test->service) {
        own_mistake(c, "only a test of the lab raft can submit commands");
    }
}

struct raft_start test_submit(struct cluster *c, int server, uint64_t value)
{
    need_bare_raft(c);
    own_check_server(c, server);
    return cluster_submit(c, server, value);
}

int test_committed(struct cluster *c, uint64_t index)
{
    need_bare_raft(c);
    return cluster_committed(c, index);
}

uint64_t test_agree(struct cluster *c, uint64_t value, int expected, bool retry)
{
    need_bare_raft(c);
    if (expected != ALL_SERVERS && (expected < 1 || expected > c->lab->count)) {
        own_mistake(c, "agree() cannot wait for %d servers", expected);
    }
    return cluster_agree(c, (struct command){value, COMMAND_BYTES}, expected,
                         retry ? RETRY : NO_RETRY);
}
