/* tr_script.c - nodes of traft whose messages a test delivers one by one.
 * Layer: tests. */
#include "tests/support/tr_script.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "traft/wire.h"

void script_add(TCase *tcase, const TTest *test)
{
    const char *only = getenv("TR_SCRIPT");
    if (!only || strcmp(only, test->name) == 0) {
        tcase_add_loop_test(tcase, test, 1, 1 + SCRIPT_SEEDS);
    }
}

/* ---- Nodes ---------------------------------------------------------------*/

struct script *script_new(int count, int seed)
{
    struct script *s = lab_xcalloc(1, sizeof *s);
    int64_t ids[SCRIPT_NODES];
    for (int i = 0; i < count; i++) {
        ids[i] = i + 1;
    }
    s->count = count;
    s->cluster = tr_cluster_of(ids, (size_t)count);
    for (int i = 1; i <= count; i++) {
        s->at[i].config = (struct tr_config){
            .id = i,
            .cluster_id = 5,
            .cluster = &s->cluster,
            .rules = &tr_map_rules,
            .seed = (uint64_t)seed,
        };
        s->at[i].node = tr_node_new(&s->at[i].config, NULL, 0);
    }
    return s;
}

void script_crash(struct script *s, int node)
{
    tr_node_free(s->at[node].node);
    s->at[node].node = NULL;
    tr_records_release(&s->at[node].applied);
}

void script_restart(struct script *s, int node)
{
    struct script_node *at = &s->at[node];
    script_crash(s, node);
    at->node = tr_node_new(&at->config, &at->saved, s->now);
    script_take(s, node);
}

void script_save(struct script *s, int node, const struct tr_change *change)
{
    tr_saved_write(&s->at[node].saved, change);
    script_restart(s, node);
}

void script_free(struct script *s)
{
    for (int i = 1; i <= s->count; i++) {
        script_crash(s, i);
        tr_saved_release(&s->at[i].saved);
        free(s->at[i].answers.at);
    }
    tr_messages_release(&s->sent);
    tr_cluster_release(&s->cluster);
    free(s);
}

void script_take(struct script *s, int node)
{
    struct script_node *at = &s->at[node];
    struct tr_effects todo = tr_node_take(at->node);
    if (todo.change) {
        tr_saved_write(&at->saved, todo.change);
    }
    for (size_t i = 0; i < todo.messages.count; i++) {
        tr_messages_add(&s->sent, tr_message_copy(&todo.messages.at[i]));
    }
    if (todo.restore) {
        tr_records_release(&at->applied);
    }
    for (size_t i = 0; i < todo.apply.count; i++) {
        tr_records_add(&at->applied, todo.apply.at[i]);
    }
    struct tr_answers *all = &at->answers;
    size_t more = todo.answers.count;
    if (more > 0) {
        all->at =
            lab_xrealloc(all->at, (all->count + more) * sizeof all->at[0]);
        memcpy(all->at + all->count, todo.answers.at, more * sizeof all->at[0]);
        all->count += more;
    }
    tr_effects_release(&todo);
}

/* ---- Messages ------------------------------------------------------------*/

/* Take the first message on this way out of the network; 0: any. */
static bool next_message(struct script *s, int from, int to, size_t end,
                         struct tr_message *m)
{
    for (size_t i = 0; i < end; i++) {
        const struct tr_message *at = &s->sent.at[i];
        if ((from == 0 || at->from == from) && (to == 0 || at->to == to)) {
            *m = *at;
            s->sent.count--;
            memmove(&s->sent.at[i], &s->sent.at[i + 1],
                    (s->sent.count - i) * sizeof *m);
            return true;
        }
    }
    return false;
}

static void deliver(struct script *s, const struct tr_message *m)
{
    struct script_node *at = &s->at[m->to];
    if (s->checks_sizes) {
        struct bytes bytes = tr_wire_encode(m);
        ck_assert_uint_le(bytes.size, TR_WIRE_MAX);
        bytes_free(&bytes);
    }
    if (at->node) {
        at->refused = tr_node_step(at->node, s->now, m);
        script_take(s, (int)m->to);
    }
}

void script_pass(struct script *s, int from, int to)
{
    struct tr_message m;
    /* What is sent in answer stays. */
    for (size_t end = s->sent.count; next_message(s, from, to, end, &m);
         end--) {
        deliver(s, &m);
        tr_message_release(&m);
    }
}

void script_lose(struct script *s, int from, int to)
{
    struct tr_message m;
    while (next_message(s, from, to, s->sent.count, &m)) {
        tr_message_release(&m);
    }
}

void script_settle(struct script *s, const char *nodes)
{
    struct tr_message m;
    for (int i = 0; next_message(s, 0, 0, s->sent.count, &m); i++) {
        ck_assert_msg(i < 10000, "messages without end");
        if (strchr(nodes, '0' + (int)m.from) &&
            strchr(nodes, '0' + (int)m.to)) {
            deliver(s, &m);
        }
        tr_message_release(&m);
    }
}

void script_wait(struct script *s, int64_t ms, const char *nodes)
{
    for (int64_t end = s->now + ms * TR_MS; s->now < end;) {
        s->now += 10 * TR_MS;
        for (int i = 1; i <= s->count; i++) {
            if (s->at[i].node && strchr(nodes, '0' + i) &&
                tr_node_deadline(s->at[i].node) <= s->now) {
                tr_node_tick(s->at[i].node, s->now);
                script_take(s, i);
            }
        }
        script_settle(s, nodes);
    }
}

void script_campaign(struct script *s, int node)
{
    script_lose(s, 0, 0);
    s->now += 5000 * TR_MS;
    tr_node_tick(s->at[node].node, s->now);
    script_take(s, node);
}

void script_elect(struct script *s, int node, const char *among)
{
    script_campaign(s, node);
    script_settle(s, among);
}

/* ---- Commands ------------------------------------------------------------*/

struct tr_command script_command(const char *text)
{
    char key[2] = {text[0], '\0'};
    if (text[1] == '\0') {
        return (struct tr_command){.kind = TR_PLACEHOLDER};
    }
    const char *op = text[1] == '=' ? "set" : text[1] == '?' ? "get" : "add";
    return (struct tr_command){
        .kind = TR_NUMBER,
        .op = lab_xstrdup(op),
        .key = lab_xstrdup(key),
        .number = atoi(text + 2),
    };
}

struct tr_record *script_record(int64_t term, int64_t id, int64_t slot,
                                const char *command)
{
    struct tr_command c = script_command(command);
    struct tr_record *r =
        tr_record_new((struct tr_ballot){term, id}, slot, 0, &c);
    tr_command_release(&c);
    return r;
}

enum tr_error script_propose(struct script *s, int node, const char *command)
{
    struct tr_request request = {.command = script_command(command)};
    enum tr_error error =
        tr_node_propose(s->at[node].node, s->now, &request, 0);
    tr_command_release(&request.command);
    script_take(s, node);
    return error;
}

/* ---- Expectations --------------------------------------------------------*/

static void write_record(const struct tr_record *r, char text[32])
{
    if (!r) {
        snprintf(text, 32, "-");
    } else if (r->command.kind == TR_NUMBER) {
        const char *op = r->command.op;
        char sign = op[0] == 's' ? '=' : op[0] == 'g' ? '?' : '+';
        snprintf(text, 32, sign == '?' ? "%s%c" : "%s%c%d", r->command.key,
                 sign, (int)r->command.number);
    } else {
        snprintf(text, 32, r->command.kind == TR_CONFIG ? "config" : "noop");
    }
}

void script_expect_log(const struct script *s, int node, const char *log)
{
    const struct tr_node *at = s->at[node].node;
    struct tr_status status = tr_node_status(at);
    char all[1024] = "", one[32];
    for (int64_t k = status.log_offset; k < status.log_end; k++) {
        write_record(tr_node_record(at, k), one);
        snprintf(all + strlen(all), sizeof all - strlen(all), "%s%s",
                 all[0] ? " " : "", one);
    }
    ck_assert_str_eq(all, log);
}

void script_expect_role(const struct script *s, int node, enum tr_role role,
                        int64_t term, int64_t id)
{
    struct tr_status status = tr_node_status(s->at[node].node);
    ck_assert_int_eq(status.role, role);
    ck_assert_int_eq(status.voted_for.term, term);
    ck_assert_int_eq(status.voted_for.id, id);
}

void script_expect_set(const struct tail_bitmap *set, const char *text)
{
    char *found = tb_text(set);
    ck_assert_str_eq(found, text);
    free(found);
}
