/* survey.c - the first repetition of a failing run: what needs explaining?
 * Layer: tester/debug/follow. See survey.h. */
#include "tester/debug/follow/survey.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/probe.h"
#include "tester/cluster/harness/lab.h"
#include "tester/debug/follow/messages.h"
#include "tester/debug/follow/operations.h"
#include "tester/debug/variables/journal.h"
#include "tester/util/number_map.h"
#include "tester/util/text.h"

enum { COLUMNS_MAX = 128, VALUES_MAX = 4096 };

/* The values that one member of one method's requests has had. */
struct column {
    char method[SUBJECT_BYTES], member[SUBJECT_BYTES];
    bool is_direct; /* the test sends or handles the method */
    bool is_host;   /* each value was the number of the sender */
    struct number_map seen;
    int64_t values[VALUES_MAX];
};

/* The test's last faults when an operation returned. */
struct faults_until {
    uint64_t at;
    struct steps steps;
};

static struct {
    int fd;
    bool is_over;
    uint64_t events, spacing, end;
    const char *rule; /* that has failed the run; "": none */
    struct survey *survey;
    struct column *columns[COLUMNS_MAX];
    size_t column_count;
    JOURNAL_LIST(struct faults_until) faults;
} run;

/* ---- The subject's member ------------------------------------------------*/

static struct column *column_of(const struct labrpc_event *rpc,
                                const char *member)
{
    for (size_t i = 0; i < run.column_count; i++) {
        if (strcmp(run.columns[i]->method, rpc->method) == 0 &&
            strcmp(run.columns[i]->member, member) == 0) {
            return run.columns[i];
        }
    }
    if (run.column_count == COLUMNS_MAX) {
        return NULL;
    }
    struct column *column = lab_xcalloc(1, sizeof(*column));
    snprintf(column->method, sizeof(column->method), "%s", rpc->method);
    snprintf(column->member, sizeof(column->member), "%s", member);
    column->is_direct = rpc->call & LABRPC_DIRECT;
    column->is_host = true;
    return run.columns[run.column_count++] = column;
}

static void hear_request(const struct labrpc_event *rpc)
{

    if (run.is_over || rpc->what != LABRPC_SENT || !lab_running()->test->own ||
        is_of_raft(rpc->method)) {
        return;
    }
    struct members members = members_of(rpc->type, rpc->content);
    for (size_t i = 0; i < members.count; i++) {
        const struct member *member = &members.at[i];
        struct column *column =
            is_integer(member) ? column_of(rpc, member->name) : NULL;
        int64_t number = (int64_t)member->number;
        if (!column) {
            continue;
        }
        column->is_host &= number == rpc->from;
        if (column->seen.count < VALUES_MAX &&
            !number_map_find(&column->seen, (uint64_t)number)) {
            column->values[column->seen.count] = number;
            number_map_add(&column->seen, (uint64_t)number, lab_xmalloc(1));
        }
    }
}

static bool test_has_named(const char *member, int64_t number)
{
    for (size_t i = 0; i < run.column_count; i++) {
        const struct column *column = run.columns[i];
        if (column->is_direct && strcmp(column->member, member) == 0 &&
            number_map_find(&column->seen, (uint64_t)number)) {
            return true;
        }
    }
    return false;
}

/* A solution names the members of its own records. The subject's one has the
 * same name as in the test's records, or else the most values, all of which the
 * test has used there. 0: it cannot be this one. */
static size_t likeness(const struct column *column, const char *member)
{
    if (strcmp(column->member, member) == 0) {
        return SIZE_MAX;
    }
    for (size_t i = 0; i < column->seen.count; i++) {
        if (!test_has_named(member, column->values[i])) {
            return 0;
        }
    }
    return column->is_host || column->is_direct ? 0 : column->seen.count;
}

static void choose_members(struct survey *survey)
{
    size_t best[SURVEY_MEMBERS] = {0};
    for (size_t i = 0; i < run.column_count; i++) {
        const struct column *column = run.columns[i];
        size_t slot = 0, like = likeness(column, survey->subject.text);
        while (slot < SURVEY_MEMBERS && best[slot] > 0 &&
               strcmp(survey->members[slot].method, column->method) != 0) {
            slot++;
        }
        if (slot < SURVEY_MEMBERS && like > best[slot]) {
            best[slot] = like;
            memcpy(survey->members[slot].method, column->method, SUBJECT_BYTES);
            memcpy(survey->members[slot].member, column->member, SUBJECT_BYTES);
        }
    }
}

/* ---- Traffic and faults --------------------------------------------------*/

static void count_traffic(const struct labrpc_event *rpc)
{
    bool is_reply = rpc->what == LABRPC_ANSWERED && rpc->is_reply;
    if ((rpc->what != LABRPC_SENT && !is_reply) || rpc->from < 0 ||
        rpc->from >= lab_running()->count) {
        return;
    }

    const char *dot = strchr(rpc->method, '.');
    const char *method = dot ? dot + 1 : rpc->method;
    for (size_t i = 0; i < SURVEY_METHODS; i++) {
        struct method_traffic *own = &run.survey->traffic[i];
        if (own->method[0] == '\0') {
            text_put(&TEXT_IN(own->method), "%s", method);
        }
        if (strncmp(own->method, method, SUBJECT_BYTES - 1) == 0) {
            own->calls += !is_reply;
            *(is_reply ? &own->reply_bytes : &own->request_bytes) +=
                rpc->content.size;
            return;
        }
    }
}

static int by_bytes(const void *a, const void *b)
{
    const struct method_traffic *one = a, *other = b;
    uint64_t own = one->request_bytes + one->reply_bytes;
    uint64_t others = other->request_bytes + other->reply_bytes;
    if (own != others) {
        return own > others ? -1 : 1;
    }
    return strcmp(other->method, one->method);
}

/* A history is checked at the end of the run, after many later faults. */
static struct steps faults_before_failure(const struct survey *survey)
{
    for (uint32_t i = 0;
         survey->question != ASKS_NOTHING && i < run.faults.count; i++) {
        if (run.faults.at[i].at == survey->failed.returned) {
            return run.faults.at[i].steps;
        }
    }
    return lab_running()->verdict->steps;
}

/* ---- The run -------------------------------------------------------------*/

/* A full list keeps every other checkpoint. */
static void add_checkpoint(uint64_t at)
{
    struct survey *survey = run.survey;
    if (survey->checkpoint_count == SURVEY_CHECKPOINTS) {
        survey->checkpoint_count /= 2;
        for (size_t i = 0; i < survey->checkpoint_count; i++) {
            survey->checkpoints[i] = survey->checkpoints[2 * i + 1];
        }
        run.spacing *= 2;
    }
    survey->checkpoints[survey->checkpoint_count++] =
        (struct checkpoint){run.events, at, sim_probe_steps(), sim_hash()};
}

static void finish(void)
{
    struct survey *survey = run.survey;
    add_checkpoint(run.end);
    operations_ask(survey, run.end, run.rule);
    survey->faults = faults_before_failure(survey);

    /* A check of sizes does not know which shard was kept. */
    if (failure_subject()->kind == SUBJECT_NONE &&
        strcmp(run.rule, "lost shards are deleted") == 0) {
        subject_is_old_shard(ANY_SHARD, -1, 0);
    }
    survey->subject = *failure_subject();
    if (survey->subject.kind == SUBJECT_NUMBER) {
        choose_members(survey);
    }
    /* The reader refuses a survey that is not whole. */
    (void)!write(run.fd, survey, sizeof(*survey));
}

static void hear(void *, const struct event *event)
{
    if (run.is_over) {
        return;
    }
    run.events++;
    if (event->kind == EVENT_END || event->kind == EVENT_FAIL) {
        run.is_over = true;
        run.end = event->at / SIM_US;
        run.rule = event->kind == EVENT_FAIL ? event->fail.rule : "";
        sim_probe_call(finish);
        return;
    }
    if (event->kind == EVENT_CALL || event->kind == EVENT_RETURN) {
        if (operations_hear(event) && event->kind == EVENT_RETURN) {
            *JOURNAL_ADD(run.faults) = (struct faults_until){
                event->at / SIM_US, lab_running()->verdict->steps};
        }
    } else if (event->kind == EVENT_RPC) {
        hear_request(event->rpc);
        count_traffic(event->rpc);
    }
    if (run.events % run.spacing == 0) {
        add_checkpoint(event->at / SIM_US);
    }
}

void survey_begin(const void *, int fd)
{
    run.fd = fd;
    run.spacing = 16;
    run.survey = lab_xcalloc(1, sizeof(*run.survey));
    observe(hear, NULL);
    observe_direct = hear_request;
}

bool survey_read(struct survey *survey, struct bytes written)
{
    if (written.size != sizeof(*survey)) {
        return false;
    }
    memcpy(survey, written.data, sizeof(*survey));
    journal_make_printable(survey->failed.text, sizeof(survey->failed.text));
    journal_make_printable(survey->write.text, sizeof(survey->write.text));
    journal_make_printable(survey->subject.text, SUBJECT_BYTES);
    for (size_t i = 0; i < SURVEY_MEMBERS; i++) {
        journal_make_printable(survey->members[i].method, SUBJECT_BYTES);
        journal_make_printable(survey->members[i].member, SUBJECT_BYTES);
    }
    for (size_t i = 0; i < SURVEY_METHODS; i++) {
        journal_make_printable(survey->traffic[i].method, SUBJECT_BYTES);
    }
    qsort(survey->traffic, SURVEY_METHODS, sizeof(survey->traffic[0]),
          by_bytes);

    return (unsigned)survey->question < QUESTIONS &&
           survey->key.size <= NEEDLE_BYTES &&
           survey->value.size <= NEEDLE_BYTES && survey->failed.host >= 0 &&
           survey->write.host >= 0 && survey->checkpoint_count > 0 &&
           survey->checkpoint_count <= SURVEY_CHECKPOINTS;
}
