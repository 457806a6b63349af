/* labapi_convergence.c - the steps of labapi/test_convergence.h.
 * Layer: tester/cluster/harness. See own.h; lincheck/converge.h decides. */
#include "tester/cluster/harness/own.h"

#include <stdlib.h>

#include "base/owned.h"
#include "labapi/test_convergence.h"
#include "lincheck/converge.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/subject.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/util/append.h"

static struct {
    struct convergence *is;
    const char *member; /* NULL: it is of a counter */
    const struct test_rule *invented, *lost, *apart;
    void (*ask)(struct cluster *c, int server);
    int most_ms;
    unsigned read; /* the servers that have answered in this round of reads */
} history;

void test_convergence_begin(struct cluster *c, const char *noun,
                            const char *member,
                            const struct test_rule *invented,
                            const struct test_rule *lost)
{
    if (history.is) {
        own_mistake(c, "a run may have only one converging set or counter");
    }
    history.is = converge_new(c->lab->count, noun);
    history.member = noun ? lab_xstrdup(member ? member : "") : NULL;
    history.invented = invented;
    history.lost = lost;
}

[[noreturn]] static void fail(struct cluster *c, const struct test_rule *rule,
                              const struct converge_finding *finding, int ms)
{
    char sentence[512];
    struct text text = {sentence, sentence + sizeof(sentence)};
    converge_explain(history.is, finding, &text);
    if (finding->kind == CONVERGE_UNDECIDED) {
        c->lab->unknown = true;
        cluster_fail(c, "unknown", "%s", sentence);
    }
    if (ms > 0) {
        text_put(&text, "\nthe servers have had %g s to agree", ms / 1e3);
    }
    test_about_number(history.member ? history.member : "",
                      history.member ? (int64_t)finding->update.id
                                     : finding->update.amount);
    subject_is_update(finding->server, finding->origin.called,
                      rule != history.invented);
    own_fail(c, rule, sentence);
}

/* A call may begin at time 0, which stands for no time in a history. */
static struct converge_call times_of(const struct own_call *call)
{
    return (struct converge_call){call->server, call->called + 1,
                                  call->returned + (call->returned > 0)};
}

static struct converge_call watched(struct cluster *c, bool of_set, bool reads)
{
    if (!history.is || of_set != (history.member != NULL)) {
        own_mistake(c, "call converging_%s() first, in the test's .setup",
                    of_set ? "set" : "counter");
    }
    if (!c->watched || (reads && !c->watched->returned)) {
        own_mistake(c, "this step belongs in a TEST_WATCH()%s",
                    reads ? ", where the reply is not NULL" : "");
    }
    return times_of(c->watched);
}

void test_record_update(struct cluster *c, const struct set_element *element,
                        int64_t amount)
{
    struct converge_call call = watched(c, element != NULL, false);
    struct converge_update update = {c->watched->number, .amount = amount};
    if (element) {
        update = (struct converge_update){element->id, element->content, 0};
    }
    if (!call.returned) {
        *APPEND_TO(c->watched->updates, c->watched->update_count) = update.id;
    } else if (c->watched->update_count == 0) {
        own_mistake(c, "record an update before its call, when reply is NULL");
    }
    if (!converge_update(history.is, call, update)) {
        own_mistake(c, element ? "this id was added with another content"
                               : "a call has one amount, and all amounts must "
                                 "add up to less than 2^63");
    }
}

void test_record_refusal(struct cluster *c)
{
    watched(c, history.member != NULL, true);
    c->watched->is_refused = true;
}

void own_end_updates(struct own_call *call)
{
    bool acknowledges = call->returned && !call->is_refused;
    for (size_t i = 0; acknowledges && i < call->update_count; i++) {
        converge_acknowledge(history.is, times_of(call), call->updates[i]);
    }
    free(call->updates);
}

static void check_read(struct cluster *c, struct converge_finding finding)
{
    history.read |= 1U << finding.server;
    test_note_rule(history.invented);
    test_note_rule(history.lost);
    if (finding.kind != CONVERGE_FINE) {
        fail(c, finding.kind == CONVERGE_LOST ? history.lost : history.invented,
             &finding, 0);
    }
}

void test_record_elements(struct cluster *c, const struct set_element *elements,
                          size_t count)
{
    struct converge_call call = watched(c, true, true);
    OWNED struct converge_update *list = lab_xcalloc(count + 1, sizeof(*list));
    for (size_t i = 0; i < count; i++) {
        list[i].id = elements[i].id;
        list[i].content = elements[i].content;
    }
    check_read(c, converge_read_set(history.is, call, list, count));
}

void test_record_sum(struct cluster *c, int64_t value)
{
    struct converge_call call = watched(c, false, true);
    check_read(c, converge_read_sum(history.is, call, value));
}

void test_converges_within(struct cluster *c, int ms,
                           void (*read)(struct cluster *c, int server),
                           const struct test_rule *rule)
{
    own_check_range(c, "the time", ms, 1, 1000 * OWN_TIME_LIMIT_S_MOST);
    history.most_ms = ms;
    history.ask = read;
    history.apart = rule;
}

bool own_demand_convergence(struct cluster *c)
{
    if (history.ask) {
        sim_extend_limit((sim_ns)history.most_ms * SIM_MS);
        test_await_convergence(c);
    }
    return history.ask != NULL;
}

/* Only reads that have begun after most_ms can fail the run. */
void test_await_convergence(struct cluster *c)
{
    sim_ns began = sim_now(), end = began + (sim_ns)history.most_ms * SIM_MS;
    if (!history.ask) {
        own_mistake(c, "call converges_within() first, in the test's .setup");
    }
    for (unsigned left = own_awake(c); left != 0; left &= left - 1) {
        if (c->lab->partitioned ||
            !lab_server(c->lab, __builtin_ctz(left))->connected) {
            own_mistake(c, "call connect_all() before await_convergence()");
        }
    }
    test_note_rule(history.apart);
    for (;;) {
        bool is_last = sim_now() >= end;
        history.read = 0;
        test_ask_each(c, history.ask);
        if (history.read == 0 || (own_awake(c) & ~history.read)) {
            own_mistake(c, "await_convergence() needs running servers, and a "
                           "TEST_WATCH() that records the read of each");
        }
        struct converge_finding finding =
            converge_compare(history.is, history.read);
        if (is_last && finding.kind != CONVERGE_FINE) {
            history.ask(c, finding.server); /* a picture blames the last call */
            finding = converge_compare(history.is, history.read);
        }
        if (finding.kind == CONVERGE_FINE) {
            return;
        }
        if (is_last) {
            bool are_all = history.read + 1 == 1U << c->lab->count;
            c->lab->verdict->diverges = are_all ? began : 0;
            fail(c, history.apart, &finding, history.most_ms);
        }
        sim_ns pause = 20 * SIM_MS + (sim_now() - began) / 2;
        sim_ns left = end > sim_now() ? end - sim_now() : 0;
        sleep_ns(pause < left ? pause : left);
    }
}
