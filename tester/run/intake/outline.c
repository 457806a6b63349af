/* outline.c - what a C or C++ source defines, uses and includes.
 * Layer: tester/run/intake. See outline.h. */
#include "tester/run/intake/outline.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdcountof.h>
#include <string.h>

#include "base/owned.h"
#include "base/random.h"
#include "tester/run/intake/opt_out.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

enum { WORD_BYTES = 128, SCOPES_MAX = 16 };

struct scan {
    const char *text;
    size_t at, size;
    struct outline outline;
    json_t *statics;
    bool in_directive, is_cxx;
    size_t scopes;  /* open namespaces, whose braces are not counted */
    size_t unnamed; /* the level of one that hides its names, or 0 */
    uint64_t scope_hash[SCOPES_MAX + 1]; /* of the names of those before */
    char member[WORD_BYTES]; /* the function that a class is declaring */
    size_t conditions;       /* open #if directives */
    size_t dead_from;        /* the level of an open "#if 0", or 0 */
    size_t braces, brackets;
    char token[WORD_BYTES], previous[WORD_BYTES];
    struct { /* the current declaration at file scope */
        bool is_local, has_body, is_namespace, is_called, is_initializing;
        uint64_t hash; /* of its tokens */
        char function[WORD_BYTES], variable[WORD_BYTES];
    } top;
    struct { /* the last parenthesis that was opened, until one closes */
        char name[WORD_BYTES];
        size_t argument; /* from 0 */
    } call;
};

/* ---- Tokens -------------------------------------------------------------*/

static char peek(const struct scan *scan, size_t ahead)
{
    return scan->at + ahead < scan->size ? scan->text[scan->at + ahead] : '\0';
}

static bool is_letter(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

static void skip_to(struct scan *scan, const char *end)
{
    const char *found =
        memmem(scan->text + scan->at, scan->size - scan->at, end, strlen(end));
    scan->at = found ? (size_t)(found - scan->text) : scan->size;
}

/* Within a directive, this stops at the end of the line. */
static void skip_blanks(struct scan *scan)
{
    while (scan->at < scan->size) {
        char c = peek(scan, 0);
        if (c == '\\' && peek(scan, 1) == '\n') {
            scan->at += 2;
        } else if (c == '\\' && peek(scan, 1) == '\r') {
            scan->at += peek(scan, 2) == '\n' ? 3 : 2;
        } else if (c == '/' && peek(scan, 1) == '/') {
            while (scan->at < scan->size && !strchr("\r\n", peek(scan, 0))) {
                scan->at++;
            }
        } else if (c == '/' && peek(scan, 1) == '*') {
            scan->at += 2;
            skip_to(scan, "*/");
            scan->at += scan->at < scan->size ? 2 : 0;
        } else if (c == '\n' || c == '\r' ? !scan->in_directive
                                          : (signed char)c <= ' ') {
            scan->at++;
        } else {
            return;
        }
    }
}

static void skip_literal(struct scan *scan, char quote)
{
    while (scan->at < scan->size && peek(scan, 0) != '\n') {
        char c = scan->text[scan->at++];
        if (c == quote) {
            return;
        }
        scan->at += c == '\\' && scan->at < scan->size;
    }
}

/* C++ has 1'000, and R"end(any text)end". */
static void skip_rest_of_cxx(struct scan *scan, size_t first)
{
    while (isdigit((unsigned char)scan->text[first]) &&
           is_letter(peek(scan, peek(scan, 0) == '\''))) {
        scan->at++;
    }
    if (scan->at - first == 1 && scan->text[first] == 'R' &&
        peek(scan, 0) == '"') {
        char end[20] = ")";
        size_t length = 1;
        while (length < 17 && !strchr("(\n", peek(scan, length))) {
            end[length] = peek(scan, length);
            length++;
        }
        end[length] = '"';
        skip_to(scan, end);
        scan->at += scan->at < scan->size ? length + 1 : 0;
    }
}

/* False: the text or the directive has ended. */
static bool next_token(struct scan *scan)
{
    skip_blanks(scan);
    size_t first = scan->at;
    char c = peek(scan, 0);
    if (first == scan->size || c == '\n' || c == '\r') {
        return false;
    }
    scan->at++;
    if (c == '"' || c == '\'') {
        skip_literal(scan, c);
    }
    while (is_letter(c) && is_letter(peek(scan, 0))) {
        scan->at++;
    }
    if (scan->is_cxx) {
        skip_rest_of_cxx(scan, first);
    }
    for (size_t i = first; i < scan->at; i++) { /* FNV-1a */
        scan->outline.hash =
            (scan->outline.hash ^ (uint8_t)scan->text[i]) * 0x100000001b3;
    }
    size_t length = scan->at - first;
    if (!scan->outline.opt_out && length > 1) {
        scan->outline.opt_out_at = first;
        scan->outline.opt_out = opt_out_name(
            bytes_of(scan->text + first, length),
            bytes_of(scan->text + scan->at, scan->size - scan->at));
    }
    length = length < WORD_BYTES ? length : WORD_BYTES - 1;
    memcpy(scan->token, scan->text + first, length);
    scan->token[length] = '\0';
    return true;
}

static bool token_is(const struct scan *scan, const char *word)
{
    return strcmp(scan->token, word) == 0;
}

static void note(json_t *names, const char *name, bool value)
{
    if (is_letter(name[0]) && !isdigit((unsigned char)name[0]) &&
        json_object_size(names) < OUTLINE_NAMES_MAX) {
        /* A name that is not UTF-8 is left to the compiler. */
        (json_object_set_new)(names, name, json_boolean(value));
    }
}

/* ---- Directives ---------------------------------------------------------*/

static void read_include(struct scan *scan)
{
    struct outline *outline = &scan->outline;
    skip_blanks(scan);
    outline->computes_include |= is_letter(peek(scan, 0));
    bool is_angled = peek(scan, 0) == '<';
    const char *ends = is_angled ? ">\n" : "\"\n";
    if ((peek(scan, 0) != '"' && !is_angled) ||
        outline->include_count == OUTLINE_INCLUDES_MAX) {
        return;
    }
    size_t end = 1;
    while (!strchr(ends, peek(scan, end))) {
        end++;
    }
    if (peek(scan, end) == ends[0]) {
        *APPEND_TO(outline->includes, outline->include_count) =
            (struct include){scan->at + 1, end - 1, is_angled};
    }
}

static void read_directive(struct scan *scan)
{
    scan->in_directive = true;
    next_token(scan);
    if (strncmp(scan->token, "if", 2) == 0) {
        scan->conditions++;
        if (next_token(scan) && token_is(scan, "0") && !scan->dead_from) {
            scan->dead_from = scan->conditions;
        }
    } else if (strncmp(scan->token, "el", 2) == 0 || token_is(scan, "endif")) {
        if (scan->dead_from == scan->conditions) {
            scan->dead_from = 0;
        }
        scan->conditions -= token_is(scan, "endif") && scan->conditions > 0;
    } else if (token_is(scan, "include") && !scan->dead_from) {
        read_include(scan);
    }
    while (next_token(scan)) {
        note(scan->outline.mentions, scan->token, true);
    }
    scan->in_directive = false;
}

/* ---- Declarations -------------------------------------------------------*/

static void define(struct scan *scan, const char *name)
{
    bool is_local = scan->top.is_local || scan->unnamed;
    note(is_local ? scan->statics : scan->outline.defines, name,
         scan->conditions == 0 && (!scan->is_cxx || strcmp(name, "main") == 0));
    if (scan->is_cxx && !is_local) {
        OWNED char *head =
            text_of("%s %" PRIx64, name,
                    scan->top.hash + scan->scope_hash[scan->scopes]);
        note(scan->outline.defines, head, scan->conditions == 0);
    }
}

/* What the macros of the built-in labs define. */
static void define_by_macro(struct scan *scan)
{
    static const char *const macros[][8] = {
        {"RAFT", "raft_make", "raft_start", "raft_get_state", "raft_snapshot",
         "raft_kill", "raft_rpcs"},
        {"RPCS", "raft_rpcs"},
        {"KV_RPCS", "kv_rpcs"},
        {"KVRAFT1_RPCS", "kvraft1_rpcs"},
        {"KVSRV_RPCS", "kvsrv_rpcs"},
        {"KVSRV1_RPCS", "kvsrv1_rpcs"},
        {"CTRLER_RPCS", "ctrler_rpcs"},
        {"SHARDKV_RPCS", "shardkv_rpcs"},
        {"SHARDKV1_RPCS", "shardkv1_rpcs"},
        {"RAFT_CHANGE", "raft_change"},
        {"RAFT_TRANSFER", "raft_transfer"},
        {"RAFT_READ", "raft_read"},
        {"KV_SERVER", "kv_make", "kv_kill", "kv_rpcs"},
        {"KV_CLERK", "clerk_make", "clerk_free", "clerk_get", "clerk_put",
         "clerk_append"},
    };
    for (size_t i = 0; i < countof(macros); i++) {
        for (const char *const *name = macros[i] + 1;
             *name && strcmp(scan->previous, macros[i][0]) == 0; name++) {
            note(scan->outline.defines, *name, scan->conditions == 0);
        }
    }
}

/* True: the token opens or closes a namespace, or extern "C" { ... }. */
static bool read_scope(struct scan *scan)
{
    bool opens = token_is(scan, "{") && scan->scopes < SCOPES_MAX &&
                 (scan->top.is_namespace || scan->previous[0] == '"');
    if (opens) {
        scan->scopes++;
        scan->scope_hash[scan->scopes] =
            scan->scope_hash[scan->scopes - 1] + scan->top.hash;
        if (!scan->unnamed && strcmp(scan->previous, "namespace") == 0) {
            scan->unnamed = scan->scopes;
        }
    } else if (token_is(scan, "}") && scan->scopes > 0) {
        scan->unnamed = scan->unnamed == scan->scopes ? 0 : scan->unnamed;
        scan->scopes--;
    } else {
        scan->top.is_namespace |= token_is(scan, "namespace");
        return false;
    }
    memset(&scan->top, 0, sizeof(scan->top));
    return true;
}

/* In C++, "const" or a list of initializers may come before a body. */
static bool begins_body(const struct scan *scan)
{
    bool initializes =
        scan->top.is_initializing && strcmp(scan->previous, "}") != 0;
    return token_is(scan, "{") &&
           (strcmp(scan->previous, ")") == 0 ||
            (scan->is_cxx && scan->top.is_called && !initializes));
}

/* A class declares the functions that another file may define. */
static void read_in_class(struct scan *scan)
{
    if (token_is(scan, "(") && scan->member[0] == '\0') {
        memcpy(scan->member, scan->previous, WORD_BYTES);
    } else if (token_is(scan, ";") || token_is(scan, "{")) {
        note(scan->outline.declares, token_is(scan, ";") ? scan->member : "",
             true);
        scan->member[0] = '\0';
    }
}

static void read_at_file_scope(struct scan *scan)
{
    if (token_is(scan, "(")) {
        define_by_macro(scan);
    }
    scan->top.is_initializing |=
        scan->is_cxx && token_is(scan, ":") && strcmp(scan->previous, ")") == 0;
    if (token_is(scan, "static") || token_is(scan, "inline") ||
        (scan->is_cxx &&
         (token_is(scan, "template") || token_is(scan, "constexpr") ||
          token_is(scan, "using") ||
          (token_is(scan, "const") && scan->top.variable[0] == '\0')))) {
        scan->top.is_local = true;
    } else if (is_letter(scan->token[0])) {
        memcpy(scan->top.variable, scan->token, WORD_BYTES);
    } else if (token_is(scan, "(") && is_letter(scan->previous[0]) &&
               strcmp(scan->previous, "__attribute__") != 0) {
        if (!scan->top.is_initializing) {
            memcpy(scan->top.function, scan->previous, WORD_BYTES);
        }
        scan->top.is_called = true;
    } else if (token_is(scan, "=") && is_letter(scan->top.variable[0]) &&
               strcmp(scan->previous, ")") != 0) {
        define(scan, scan->top.variable);
    } else if (begins_body(scan)) {
        /* A name in capitals is a macro, such as TEST(name) { ... }. */
        if (strpbrk(scan->top.function, "abcdefghijklmnopqrstuvwxyz")) {
            define(scan, scan->top.function);
        }
        scan->top.has_body = true;
    } else if (token_is(scan, ";")) {
        note(scan->outline.declares,
             scan->top.function[0] ? scan->top.function : scan->top.variable,
             true);
        memset(&scan->top, 0, sizeof(scan->top));
    }
}

/* Note a name that a macro declares and uses, and free it. */
static void need(struct scan *scan, char *name)
{
    note(scan->outline.declares, name, true);
    note(scan->outline.mentions, name, true);
    free(name);
}

/* The macros for RPCs build names from their arguments. An upload lacks the
 * lab's header, so only the list shows which of that header's RPCs it needs. */
static void read_argument(struct scan *scan)
{
    const char *macro = scan->call.name, *word = scan->token;
    size_t argument = scan->call.argument;
    size_t method = strcmp(macro, "SERVER_RPC") == 0 ? 1 : 0;
    if (strcmp(macro, "SERVER_RPCS") == 0 && argument == 0) {
        OWNED char *list = text_of("%s_rpcs", word);
        note(scan->outline.defines, list, scan->conditions == 0);
    } else if (text_ends_with(macro, "RPCS") && strncmp(word, "rpc_", 4) == 0) {
        need(scan, text_of("on_%s", word + 4));
    } else if (strcmp(macro, "SERVER_EMBED") == 0 && argument == 1) {
        need(scan, text_of("%s_make", word));
        need(scan, text_of("%s_rpcs", word));
    } else if (scan->braces == 0 && strstr(macro, "RPC") &&
               argument == method && strcmp(macro, "TESTER_RPC") != 0) {
        need(scan, text_of("on_%s", word));
    }
}

static void read_in_call(struct scan *scan)
{
    if (token_is(scan, "(")) {
        memcpy(scan->call.name, scan->previous, WORD_BYTES);
        scan->call.argument = 0;
    } else if (token_is(scan, ")")) {
        scan->call.name[0] = '\0';
    } else if (token_is(scan, ",")) {
        scan->call.argument++;
    } else if (is_letter(scan->token[0])) {
        read_argument(scan);
    }
}

static void read_token(struct scan *scan)
{
    if (scan->braces == 0 && scan->brackets == 0 && read_scope(scan)) {
        memcpy(scan->previous, scan->token, WORD_BYTES);
        return;
    }
    if (scan->braces == 0) {
        scan->top.hash = random_key_text(scan->top.hash, scan->token);
    }
    if (scan->braces > 0) {
        note(scan->outline.mentions, scan->token, true);
        if (scan->braces == 1 && scan->brackets == 0 && !scan->top.has_body) {
            read_in_class(scan);
        }
    } else if (scan->brackets == 0) {
        read_at_file_scope(scan);
    }
    read_in_call(scan);
    scan->braces += token_is(scan, "{");
    scan->brackets += token_is(scan, "(") || token_is(scan, "[");
    scan->brackets -=
        (token_is(scan, ")") || token_is(scan, "]")) && scan->brackets > 0;
    if (token_is(scan, "}") && scan->braces > 0 && --scan->braces == 0 &&
        scan->top.has_body) {
        scan->brackets = 0; /* contain a syntax error within its function */
        memset(&scan->top, 0, sizeof(scan->top));
    }
    memcpy(scan->previous, scan->token, WORD_BYTES);
}

static struct outline scan_all(struct bytes source, bool is_cxx)
{
    struct scan scan = {
        .is_cxx = is_cxx,
        .text = (const char *)source.data,
        .size = source.size,
        .outline = {.defines = json_object(),
                    .declares = json_object(),
                    .mentions = json_object(),
                    .hash = 0xcbf29ce484222325},
        .statics = json_object(),
    };
    while (next_token(&scan)) {
        if (token_is(&scan, "#")) {
            read_directive(&scan);
        } else if (!scan.dead_from) {
            read_token(&scan);
        }
    }
    for (void *at = json_object_iter(scan.statics); at;
         at = json_object_iter_next(scan.statics, at)) {
        json_object_del(scan.outline.mentions, json_object_iter_key(at));
    }
    json_decref(scan.statics);
    scan.outline.is_unbalanced = scan.braces > 0;
    return scan.outline;
}

struct outline outline_of(struct bytes source)
{
    return scan_all(source, false);
}

struct outline outline_of_cxx(struct bytes source)
{
    return scan_all(source, true);
}

void outline_free(struct outline *outline)
{
    json_decref(outline->defines);
    json_decref(outline->declares);
    json_decref(outline->mentions);
    free(outline->includes);
    *outline = (struct outline){.defines = NULL};
}
