/* session.c - what the commands of one Redis client mean, and their replies.
 * Layer: hosts/cluster. It follows redis.io/commands. Of our replies, only
 * those to HELLO and INFO differ between RESP2 and RESP3. */
#include "hosts/cluster/session.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "base/version.h"

#define NO_TRANSACTIONS                                                        \
    "this store has no transactions, and runs nothing between MULTI and EXEC " \
    "or DISCARD; to pipeline, use pipeline(transaction=False) in Python, "     \
    "pipeline() in ioredis or execAsPipeline() in node-redis"
#define NO_DATABASES "-ERR this store has only database 0; use SELECT 0"
#define WRONG_SECRET                                                           \
    "-WRONGPASS that is not the secret; each start of the cluster writes a "   \
    "new one"
#define NO_SECRET "-NOAUTH Authentication required."

/* ---- Replies -------------------------------------------------------------*/

static void say_bytes(struct session *session, struct bytes line)
{
    queue_add(&session->replies, line);
    queue_add(&session->replies, bytes_of_text("\r\n"));
}

static void say(struct session *session, const char *line)
{
    say_bytes(session, bytes_of_text(line));
}

static void say_number(struct session *session, char type, uint64_t number)
{
    char line[24];
    snprintf(line, sizeof(line), "%c%" PRIu64, type, number);
    say(session, line);
}

static void say_string(struct session *session, struct bytes value)
{
    say_number(session, '$', value.size);
    say_bytes(session, value);
}

static void say_text(struct session *session, const char *text)
{
    say_string(session, bytes_of_text(text));
}

static void say_properties(struct session *session)
{
    say(session, session->speaks_resp3 ? "%7" : "*14");
    say_text(session, "server");
    say_text(session, "raftlab");
    say_text(session, "version");
    say_text(session, RAFTLAB_VERSION);
    say_text(session, "proto");
    say_number(session, ':', session->speaks_resp3 ? 3 : 2);
    say_text(session, "id");
    say_number(session, ':', session->id);
    say_text(session, "mode");
    say_text(session, "standalone");
    say_text(session, "role");
    say_text(session, "master");
    say_text(session, "modules");
    say(session, "*0");
}

void session_finish(struct session *session, const struct operation *done)
{
    LAB_ASSERT(done->kind != OP_NONE);
    if (done->kind == OP_GET || done->kind == OP_PING_TEXT) {
        say_string(session, done->value);
    } else {
        say(session, done->kind == OP_PING ? "+PONG" : "+OK");
    }
}

void session_quit(struct session *session, const char *reply)
{
    say(session, reply);
    session->has_quit = true;
}

/* ---- Commands that need no clerk -----------------------------------------*/

static bool is_word(struct bytes word, const char *name)
{
    return word.size == strlen(name) &&
           strncasecmp((char *)word.data, name, word.size) == 0;
}

static void run_auth(struct session *session, const struct request *request)
{
    bool ok = session->is_secret(request->words[request->count - 1]) &&
              (request->count == 2 || is_word(request->words[1], "default"));
    session->is_trusted |= ok;
    say(session, ok ? "+OK" : WRONG_SECRET);
}

/* NULL: it is accepted. No command shows a client's name, so none is kept. */
static const char *refusal_of_hello(const struct session *session,
                                    const struct request *request)
{
    const struct bytes *words = request->words;
    const char *refusal = session->is_trusted ? NULL : NO_SECRET;
    if (request->count > 1 && !is_word(words[1], "2") &&
        !is_word(words[1], "3")) {
        return "-NOPROTO unsupported protocol version";
    }
    for (size_t at = 2; at < request->count;) {
        if (is_word(words[at], "auth") && at + 2 < request->count) {
            bool ok = session->is_secret(words[at + 2]) &&
                      is_word(words[at + 1], "default");
            refusal = ok ? NULL : WRONG_SECRET;
            at += 3;
        } else if (is_word(words[at], "setname") && at + 1 < request->count) {
            at += 2;
        } else {
            return "-ERR Syntax error; use HELLO [2|3 [AUTH default SECRET] "
                   "[SETNAME NAME]]";
        }
    }
    return refusal;
}

static void run_hello(struct session *session, const struct request *request)
{
    const char *refusal = refusal_of_hello(session, request);
    if (refusal) {
        say(session, refusal);
        return;
    }
    session->is_trusted = true;
    if (request->count > 1) {
        session->speaks_resp3 = is_word(request->words[1], "3");
    }
    say_properties(session);
}

/* ioredis sends no command until it has seen that the server is not loading. */
static void run_info(struct session *session, const struct request *request)
{
    static const char verbatim[] =
        "txt:# Server\r\nraftlab_version:" RAFTLAB_VERSION "\r\n\r\n"
        "# Persistence\r\nloading:0\r\n";
    (void)request;
    if (session->speaks_resp3) {
        say_number(session, '=', strlen(verbatim));
        say(session, verbatim);
    } else {
        say_text(session, verbatim + strlen("txt:"));
    }
}

/* redis-cli --pipe recognizes the last reply by this. */
static void run_echo(struct session *session, const struct request *request)
{
    say_string(session, request->words[1]);
}

static void run_select(struct session *session, const struct request *request)
{
    session->in_other_database = !is_word(request->words[1], "0");
    say(session, session->in_other_database ? NO_DATABASES : "+OK");
}

/* Clients that are given a name send this as they connect. As with HELLO, the
 * name is not kept. */
static void run_client(struct session *session, const struct request *request)
{
    bool sets_name =
        request->count == 3 && is_word(request->words[1], "setname");
    say(session, sets_name ? "+OK"
                           : "-ERR unknown subcommand; this store has only "
                             "CLIENT SETNAME NAME");
}

/* ---- Requests ------------------------------------------------------------*/

static const struct command {
    const char *name;
    size_t least, most; /* words */
    int operation;      /* if there is no function */
    void (*run)(struct session *session, const struct request *request);
} commands[] = {
    {"get", 2, 2, .operation = OP_GET},
    {"set", 3, 3, .operation = OP_PUT},
    {"append", 3, 3, .operation = OP_APPEND},
    {"ping", 1, 2, .operation = OP_PING},
    {"auth", 2, 3, .run = run_auth},
    {"hello", 1, REQUEST_WORDS_KEPT, .run = run_hello},
    {"info", 1, REQUEST_WORDS_MAX, .run = run_info},
    {"echo", 2, 2, .run = run_echo},
    {"client", 2, REQUEST_WORDS_MAX, .run = run_client},
    {"select", 2, 2, .run = run_select},
};

static const struct command *find_command(struct bytes name)
{
    for (size_t i = 0; i < countof(commands); i++) {
        if (is_word(name, commands[i].name)) {
            return &commands[i];
        }
    }
    return NULL;
}

/* The reply to a part of a transaction; NULL if the request is none. */
static const char *follow_transaction(struct session *session,
                                      const struct request *request)
{
    struct bytes name = request->words[0];
    bool executes = is_word(name, "exec");
    if (request->count == 1 && (executes || is_word(name, "discard"))) {
        bool was_open = session->in_transaction;
        session->in_transaction = false;
        return !was_open  ? "-ERR EXEC or DISCARD without MULTI"
               : executes ? "-EXECABORT " NO_TRANSACTIONS
                          : "+OK";
    }
    if (session->in_transaction) {
        return "-ERR not run, because MULTI was refused; send DISCARD";
    }
    session->in_transaction = is_word(name, "multi");
    return session->in_transaction || is_word(name, "watch")
               ? "-ERR " NO_TRANSACTIONS
               : NULL;
}

struct operation session_obey(struct session *session,
                              const struct request *request)
{
    const struct bytes *words = request->words;
    const struct command *command = find_command(words[0]);
    bool is_allowed = session->is_trusted || is_word(words[0], "auth") ||
                      is_word(words[0], "hello");
    const char *reply =
        is_allowed ? follow_transaction(session, request) : NULL;
    LAB_ASSERT(!session->has_quit);
    if (is_word(words[0], "quit")) {
        session_quit(session, "+OK");
    } else if (!is_allowed) {
        say(session, NO_SECRET);
    } else if (reply) {
        say(session, reply);
    } else if (!command) {
        say(session,
            "-ERR unknown command; this store has GET, SET, APPEND and PING");
    } else if (command->operation == OP_PUT && request->count > command->most) {
        say(session, "-ERR wrong number of arguments: this store's SET has no "
                     "options, such as EX or NX");
    } else if (request->count < command->least ||
               request->count > command->most) {
        char line[80];
        snprintf(line, sizeof(line),
                 "-ERR wrong number of arguments for '%s' command",
                 command->name);
        say(session, line);
    } else if (command->run) {
        command->run(session, request);
    } else if (command->operation == OP_PING) {
        return (struct operation){request->count == 2 ? OP_PING_TEXT : OP_PING,
                                  .value = words[1]};
    } else if (session->in_other_database) {
        say(session, NO_DATABASES);
    } else {
        return (struct operation){command->operation, words[1], words[2]};
    }
    return (struct operation){.kind = OP_NONE};
}
