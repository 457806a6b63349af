/* prober.c - runs changed copies of a failing run.
 * Layer: tester/debug/shrink. See prober.h. */
#include "tester/debug/shrink/prober.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "tester/cluster/tape/write.h"
#include "tester/run/process/explain.h"
#include "tester/run/report/rules.h"
#include "tester/run/setup/interrupt.h"

enum {
    PROCESS_WORK = 10000, /* a process costs about as much as so many steps */
    FORK_WORK = 5000,     /* and so many more of the allowance */
};

static const double seeds_grace_s = 0.5; /* behind the deadline */
/* A changed run can be far longer than the failing one, as when a storm of
 * messages goes on while progress is awaited. */
static const double probe_grace_s = 5;
static const double overtime_s = 20; /* for one batch of probe_overtime() */

int failing_by_work(const void *a, const void *b)
{
    const struct failing *x = a, *y = b;
    int order = (x->work > y->work) - (x->work < y->work);
    order = order ? order : strcmp(x->test->name, y->test->name);
    return order ? order : (x->seed > y->seed) - (x->seed < y->seed);
}

void prober_open(struct prober *prober, double seconds)
{
    prober->deadline_s = interrupt_clock_s() + seconds;
    prober->allowance = INT64_MAX;
    prober->explainer = explainer_new();
}

void prober_close(struct prober *prober)
{
    explainer_free(prober->explainer);
}

bool prober_spent(const struct prober *prober)
{
    return prober->allowance <= 0 || prober->work <= 0 || prober->late ||
           prober->error != 0 || *prober->interrupted;
}

/* ---- Batches ------------------------------------------------------------*/

struct batch {
    struct prober *prober;
    struct subject subject;
    const struct changes *changes; /* NULL: none, and all jobs count */
    struct lab_test test;
    struct runner_job jobs[PROBE_BATCH];
    size_t count;
    size_t hit;    /* the first job that is as wanted; count: none */
    uint32_t hits; /* a bit for each job */
    double began_s;
    volatile sig_atomic_t stop;
};

static struct runner_job *add_job(struct batch *batch, size_t number)
{
    struct runner_job *job = &batch->jobs[batch->count++];
    struct subject subject = batch->subject;
    *job = (struct runner_job){&batch->test, batch->prober->run, number};
    batch->test = subject.test ? subject.test(subject.state, &job->run)
                               : *batch->prober->test;
    return job;
}

static void run_job(const struct runner_job *job, struct verdict *verdict,
                    void *context)
{
    struct batch *batch = context;
    struct lab_run run = job->run;
    close(RUNNER_VERDICT_FD);
    if (batch->changes) {
        batch->changes->make(batch->changes->context, job->tag);
        batch->test = batch->subject.test(batch->subject.state, &run);
    }
    if (run.tape_fd > 0) {
        tape_begin(run.tape_fd);
    }
    lab_test_run(&batch->test, &run, verdict);
}

/* Time runs out with any Raft if a clerk reaches no majority. So that counts
 * only in a step, or under the premise of actions.c, which is one. */
static bool is_hit(struct prober *prober, const struct verdict *verdict)
{
    static struct verdict explained;
    if (verdict->kind != prober->key.kind ||
        ((verdict->kind == VERDICT_TIMEOUT || prober->needs_premise) &&
         verdict->scenario_step == 0)) {
        return false;
    }
    if (prober->any_wrong_answer) {
        return rule_of(verdict->kind, verdict->rule)->symptom == WRONG_ANSWER;
    }
    if (key_needs_places(verdict)) {
        explained = *verdict;
        explain(prober->explainer, &explained);
        verdict = &explained;
    }
    struct failure_key key = key_of(verdict);
    return key_equal(&key, &prober->key);
}

static bool is_wanted(const struct runner_job *job, void *context)
{
    const struct batch *batch = context;
    return !batch->changes || (size_t)(job - batch->jobs) < batch->hit;
}

static bool job_done(const struct runner_job *job,
                     const struct verdict *verdict, void *context)
{
    struct batch *batch = context;
    size_t at = (size_t)(job - batch->jobs);
    bool hit = is_hit(batch->prober, verdict);
    batch->prober->works[at] =
        PROCESS_WORK + (int64_t)(uint32_t)verdict->run.steps;
    batch->hits |= (uint32_t)hit << at;
    if (hit && at < batch->hit) {
        batch->hit = at;
    }
    if (at == (batch->changes ? batch->hit : 0)) {
        batch->prober->verdict = *verdict;
    }
    return true;
}

static void watch_time(void *context)
{
    struct batch *batch = context;
    double now_s = interrupt_clock_s();
    double over_s = now_s - batch->prober->deadline_s;
    bool late = batch->changes ? over_s > 0
                               : batch->count > 1 && over_s > seeds_grace_s;
    if (batch->subject.test && batch->jobs[0].run.tape_fd == 0 && over_s > 0 &&
        now_s - batch->began_s > probe_grace_s) {
        late = batch->prober->gave_up = true;
    }
    batch->prober->late |= late;
    batch->stop = late || *batch->prober->interrupted;
}

static void run_batch(struct batch *batch)
{
    struct prober *prober = batch->prober;
    const struct runner_options options = {
        .parallel = prober->parallel,
        .tick = watch_time,
        .wanted = is_wanted,
        .child = run_job,
        .copies = lab_test_copies(&batch->test),
        .unexplained = true,
        .stop = &batch->stop,
    };
    batch->hit = batch->count;
    batch->began_s = interrupt_clock_s();
    if (runner_run(&options, batch->jobs, batch->count, job_done, batch) !=
        LAB_OK) {
        prober->error = errno;
    }
    for (size_t i = 0; i < batch->count && (!batch->changes || i <= batch->hit);
         i++) {
        prober->runs++;
        prober->work -= prober->works[i];
        prober->allowance -= prober->works[i] + FORK_WORK;
    }
    if (prober->shows_progress) {
        fprintf(stderr, "\rlooking for a shorter run: %" PRIu64 " tried",
                prober->runs);
    }
}

void prober_clear_progress(struct prober *prober)
{
    if (prober->shows_progress) {
        fprintf(stderr, "\r%47s\r", "");
    }
    prober->shows_progress = false;
}

/* ---- Questions ----------------------------------------------------------*/

bool probe_changes(struct prober *prober, struct subject subject,
                   struct changes *changes)
{
    size_t next = changes->first;
    while (next < changes->end && !prober_spent(prober)) {
        struct batch batch = {
            .prober = prober, .subject = subject, .changes = changes};
        for (; next < changes->end && batch.count < PROBE_BATCH; next++) {
            if (!changes->exists || changes->exists(changes->context, next)) {
                add_job(&batch, next);
            }
        }
        run_batch(&batch);
        if (batch.hits > 0) {
            changes->first = batch.jobs[batch.hit].tag;
            changes->make(changes->context, changes->first);
            return true;
        }
    }
    return false;
}

int probe_seeds(struct prober *prober, struct subject subject, int seeds)
{
    struct batch batch = {.prober = prober, .subject = subject};
    for (int i = 0; i < seeds && i < PROBE_BATCH; i++) {
        add_job(&batch, 0)->run.seed += (uint64_t)i;
    }
    run_batch(&batch);
    return batch.stop ? 0 : __builtin_popcount(batch.hits);
}

uint32_t probe_from(struct prober *prober, struct subject subject,
                    uint64_t first, int seeds)
{
    struct batch batch = {.prober = prober, .subject = subject};
    for (int i = 0; i < seeds && i < PROBE_BATCH; i++) {
        add_job(&batch, 0)->run.seed = first + (uint64_t)i;
    }
    run_batch(&batch);
    return batch.stop ? 0 : batch.hits;
}

bool probe_overtime(struct prober *prober, struct subject subject,
                    uint64_t first, int seeds, uint32_t *hits)
{
    double deadline_s = prober->deadline_s;
    double extended_s = interrupt_clock_s() + overtime_s;
    bool was_late = prober->late;
    prober->deadline_s = deadline_s > extended_s ? deadline_s : extended_s;
    prober->late = false;

    *hits = probe_from(prober, subject, first, seeds);
    bool is_whole =
        !prober->late && prober->error == 0 && !*prober->interrupted;

    prober->deadline_s = deadline_s;
    prober->late |= was_late;
    return is_whole;
}

bool probe(struct prober *prober, struct subject subject)
{
    return probe_seeds(prober, subject, 1) == 1;
}

FILE *probe_tape(struct prober *prober, struct subject subject)
{
    struct batch batch = {.prober = prober, .subject = subject};
    struct runner_job *job = add_job(&batch, 0);
    FILE *file = tmpfile();
    if (!file) {
        prober->error = errno;
        return NULL;
    }
    job->run.tape_fd = fileno(file);
    run_batch(&batch);
    explain(prober->explainer, &prober->verdict);
    if (prober->error == 0) {
        prober->error = tape_end(file, job->test, &job->run, &prober->verdict,
                                 NULL, prober->impl);
    }
    if (prober->error != 0 || *prober->interrupted) {
        fclose(file);
        return NULL;
    }
    return file;
}

struct tape *probed_tape(FILE *file)
{
    char error[256];
    return file ? tape_read(file, "the tape", error, sizeof(error)) : NULL;
}
