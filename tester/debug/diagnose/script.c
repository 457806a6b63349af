/* script.c - the steps of a directed test, in words.
 * Layer: tester/debug/diagnose. See witness.h. */
#include <string.h>

#include "tester/cluster/scenario/steered/play.h"
#include "tester/debug/diagnose/witness.h"
#include "tester/util/append.h"

enum { LINE_BYTES = 200, BEFORE_CAUSE = 14, AFTER_CAUSE = 5 };

struct line {
    char text[LINE_BYTES];
    sim_ns at;
    uint64_t times;
    bool refused;
    bool heals; /* all servers have agreed: a new round may begin */
};

static struct {
    const struct witness *w;
    struct line *lines;
    size_t count;
    bool begun, in_step;
    bool releasing; /* the step says itself that held messages arrive */
} script;

/* Add a line, or count the last one again. */
static void add(const char *text)
{
    struct line *last = script.count ? &script.lines[script.count - 1] : NULL;
    if (last && !script.in_step && strcmp(last->text, text) == 0) {
        last->times++;
        return;
    }
    last = APPEND_TO(script.lines, script.count);
    *last = (struct line){.at = sim_now(), .times = 1};
    snprintf(last->text, LINE_BYTES, "%s", text);
}

/* The number of the line that was played at this time. */
static size_t line_at(sim_ns at)
{
    size_t number = script.count;
    while (number > 1 && script.lines[number - 1].at > at) {
        number--;
    }
    return number;
}

static void see_step(const struct scenario_step *step,
                     const enum play_result *result, const char *)
{
    char text[LINE_BYTES];
    script.begun = true;
    script.in_step = !result;
    script.releasing = step->kind == DO_RELEASE;
    if (result) {
        struct line *line = &script.lines[script.count - 1];
        line->refused = *result != PLAYED;
        line->heals = step->kind == DO_AGREE &&
                      __builtin_popcount(step->with) == script.w->count;
        return;
    }
    struct scenario_step said = *step;
    if (step->kind == DO_AGREE && !script.w->lab->test->scenario) {
        said.command[0] = '\0'; /* which the script has drawn */
    }
    step_sentence(&said, text, sizeof(text));
    add(text);
}

/* ---- Between steps ------------------------------------------------------*/

/* Of replies, only those that were held are told. */
static void tell_message(struct text *text, const struct labrpc_event *rpc)
{
    const struct passage *p = &script.w->calls[rpc->call % CALLS_KEPT];
    bool is_reply = rpc->what == LABRPC_RETURNED;
    if (p->call != rpc->call || p->from >= script.w->count ||
        (!is_reply && rpc->what != LABRPC_DELIVERED)) {
        return;
    }
    sim_ns since = is_reply ? p->delivered_at : p->sent_at;
    bool late = line_at(since) < script.count - (is_reply ? 0 : 1) &&
                since + 30 * SIM_MS < sim_now();
    if (is_reply && late) {
        text_put(text, "server %d gets server %d's delayed reply to its ",
                 p->from, p->to);
        put_passage(text, p);
    } else if (!is_reply) {
        text_put(text, "server %d gets server %d's %s", p->to, p->from,
                 late ? "earlier " : "");
        put_passage(text, p);
    }
}

static void tell_action(struct text *text, int server,
                        const struct event_step *step)
{
    const struct step_type *type = step_type_of(step->name);
    struct step_facts facts = step_facts_of(server, step->args);
    if (server < 0 || (type->traits & IS_ROUTINE) ||
        ((type->traits & IS_TRAP) && facts.args[type->argument] == 0)) {
        return;
    }
    step_say(text, type, &facts);
    if (!type->sentence) {
        text_put(text, "server %d: %s", server, step->name);
        for (const struct step_arg *arg = step->args; arg->name; arg++) {
            text_put(text, ", %s %" PRId64, arg->name, arg->value);
        }
    }
}

/* A reply that was released just before a step arrives during it. */
static void tell_before_step(const struct labrpc_event *rpc)
{
    struct line step = script.lines[script.count - 1];
    char line[LINE_BYTES] = "";
    if (rpc->what == LABRPC_RETURNED && !script.releasing) {
        tell_message(&(struct text){line, line + sizeof(line)}, rpc);
    }
    if (line[0] != '\0') {
        script.count--;
        script.in_step = false;
        add(line);
        script.lines[script.count - 1].at = step.at;
        script.in_step = true;
        add(step.text);
        script.lines[script.count - 1] = step;
    }
}

static void hear(void *, const struct event *event)
{
    char line[LINE_BYTES] = "";
    struct text text = {line, line + sizeof(line)};
    if (!script.begun || lab_running()->body_done) {
        return;
    }
    if (script.in_step) {
        if (event->kind == EVENT_RPC) {
            tell_before_step(event->rpc);
        }
        return;
    }
    if (event->kind == EVENT_RPC) {
        tell_message(&text, event->rpc);
    } else if (event->kind == EVENT_STEP) {
        tell_action(&text, event->server, &event->step);
    } else if (event->kind == EVENT_CALL) {
        const struct step_type *type = step_type_of(event->call.function);
        if (type->kind == STEP_RAFT_START || type->kind == STEP_RAFT_SNAPSHOT) {
            step_say(
                &text, type,
                &(struct step_facts){.server = event->server,
                                     .args = {0, (int64_t)event->call.index}});
        }
    }
    if (line[0] != '\0') {
        add(line);
    }
}

void script_follow(const struct witness *w)
{
    script.w = w;
    play_observe(see_step);
    observe(hear, NULL);
}

/* ---- Telling ------------------------------------------------------------*/

static void put_line(struct text *text, size_t number, bool is_cause)
{
    const struct line *line = &script.lines[number - 1];
    text_put(text, "%4zu. %s", number, line->text);
    if (line->times > 1) {
        text_put(text, " (%" PRIu64 " times)", line->times);
    }
    text_put(text, "%s%s\n", line->refused ? " (this did not succeed)" : "",
             is_cause ? "  <-- the mistake" : "");
}

void script_tell(const struct claim *cause, char *lines, size_t size)
{
    struct text text = {lines, lines + size};
    size_t turn = cause ? line_at(cause->at) : script.count;
    size_t first = turn;
    lines[0] = '\0';
    if (script.count == 0) {
        return;
    }
    while (first > 1 && turn - first < BEFORE_CAUSE &&
           (first == turn || !script.lines[first - 1].heals)) {
        first--;
    }
    text_put(&text, "%s", first > 1 ? "      ...\n" : "");
    for (size_t number = first; number <= script.count; number++) {
        if (number <= turn || number + AFTER_CAUSE > script.count) {
            put_line(&text, number, cause && number == turn);
        } else if (number == turn + 1) {
            text_put(&text, "      ...\n");
        }
    }
}
