/* own.c - makes roles and tests of what a course has declared.
 * Layer: tester/cluster/harness. See own.h. */
#include "tester/cluster/harness/own.h"

#include <stdarg.h>
#include <stdcountof.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "lincheck/lincheck.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

enum { SERVERS_MOST = 31, KINDS_MOST = 4 };

/* The section exists only if it has an entry. */
TEST_ENTRY(none, RAFTLAB_RETAINED, ENTRY_NONE, "", NULL);
[[gnu::visibility(
    "hidden")]] extern const struct test_entry *const __start_raftlab_own[];
[[gnu::visibility(
    "hidden")]] extern const struct test_entry *const __stop_raftlab_own[];

static struct lab_test *tests;
static size_t test_count;
static char *problem;                    /* the first one */
static const struct test_entry **chosen; /* NULL: all entries */
static size_t chosen_count;

/* Always false. */
[[gnu::format(printf, 2, 3)]] static bool wrong(const struct test_entry *entry,
                                                const char *format, ...)
{
    char what[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(what, sizeof(what), format, arguments);
    va_end(arguments);
    if (!problem) {
        problem = text_of("%s:%d: %s: %s", entry->file, entry->line,
                          entry->name, what);
    }
    return false;
}

const struct test_entry *own_entry(size_t number)
{
    if (chosen) {
        return number < chosen_count ? chosen[number] : NULL;
    }
    size_t count = (size_t)(__stop_raftlab_own - __start_raftlab_own);
    return number < count ? __start_raftlab_own[number] : NULL;
}

void own_choose_lab(const char *lab)
{
    LAB_ASSERT(!chosen && !tests);
    const struct test_entry *entry, **kept = NULL;
    for (size_t i = 0; (entry = own_entry(i)) != NULL; i++) {
        if (entry->lab && strcmp(entry->lab, lab) == 0) {
            *APPEND_TO(kept, chosen_count) = entry;
        }
    }
    chosen = kept;
}

const struct test_entry *own_find(enum test_entry_kind kind, const char *lab,
                                  const char *name)
{
    const struct test_entry *entry;
    for (size_t i = 0; lab && (entry = own_entry(i)) != NULL; i++) {
        if (entry->kind == kind && entry->lab && strcmp(entry->lab, lab) == 0 &&
            strcmp(entry->name, name) == 0) {
            return entry;
        }
    }
    return NULL;
}

struct own_rule_name own_rule_name(const struct test_rule *rule)
{
    struct own_rule_name name;
    snprintf(name.text, sizeof(name.text), "%s", rule->name);
    for (char *at = name.text; (at = strchr(at, '_')) != NULL;) {
        *at = ' ';
    }
    return name;
}

bool own_has_rule(const char *word)
{
    const struct test_entry *entry;
    bool has = false;
    for (size_t i = 0; !has && (entry = own_entry(i)) != NULL; i++) {
        const struct test_rule *rule = entry->data;
        has = entry->kind == ENTRY_RULE &&
              (strcasecmp(word, own_rule_name(rule).text) == 0 ||
               strcasecmp(word, rule->code) == 0);
    }
    return has;
}

/* ---- Roles ---------------------------------------------------------------*/

static void add_role(const struct test_entry *entry)
{
    static const struct role_export ends[] = {
        {"make", SLOT(kv_make)},          {"rpcs", SLOT(kv_rpcs)},
        {"clerk_make", SLOT(clerk_make)}, {"get", SLOT(clerk_get)},
        {"put", SLOT(clerk_put)},         {"append", SLOT(clerk_append)}};
    const char *kind = entry->name, *lab = entry->lab;
    bool has_clerks = own_find(ENTRY_CLERKS, lab, kind) != NULL;
    struct role_info info = {
        .what = text_of("%s_make() of the lab %s", kind, lab),
        .header = text_of("labs/%s/%s.h", lab, lab),
        .reference = lab,
        .rpc_name = kind,
        .without_raft = true,
        .model = has_clerks ? &lin_kv : NULL,
    };
    for (size_t i = 0; i < (has_clerks ? countof(ends) : 2); i++) {
        info.exports[i] = (struct role_export){
            text_of("%s_%s", kind, ends[i].name), ends[i].slot};
    }
    if (role_with_function(info.exports[0].name)) {
        wrong(entry, "another lab has a function %s; rename this kind",
              info.exports[0].name);
    } else if (!role_add(&info)) {
        wrong(entry, "the labs of a course may have %d kinds of server in all",
              ROLES_MAX - __builtin_ctz(ROLE_FIRST_OWN));
    }
}

/* 0: the lab has no such kind. */
static enum role role_of_kind(const char *lab, const char *kind)
{
    OWNED char *maker = text_of("%s_make", kind);
    return own_find(ENTRY_KIND, lab, kind) ? role_with_function(maker) : 0;
}

/* ---- Tests ---------------------------------------------------------------*/

const struct test_settings *own_settings(const struct lab_test *test)
{
    return ((const struct test_body *)test->own->data)->settings;
}

/* Each server is a group, so that it has a role of its own. The test's service
 * is the kind that has clerks, if there is one. */
static bool take_kinds(struct lab_test *test)
{
    const struct test_settings *settings = own_settings(test);
    struct lab_groups *groups =
        lab_xcalloc((size_t)test->servers + 1, sizeof(*groups));
    const char *kind = NULL;
    test->groups = groups;
    for (int i = 0; i < test->servers; i++) {
        kind = i < KINDS_MOST && settings->kinds[i] ? settings->kinds[i] : kind;
        enum role role = kind ? role_of_kind(test->own->lab, kind) : 0;
        if (!role) {
            return wrong(test->own,
                         ".kinds must name, for server %d, a SERVER_KIND() of "
                         "the lab's header, as in .kinds = {\"worker\"}",
                         i);
        }
        groups[i] = (struct lab_groups){.role = role,
                                        .count = 1,
                                        .servers = 1,
                                        .down = settings->running > 0 &&
                                                i >= settings->running};
        if (i == 0 || role_has_clerks(role)) {
            test->service = role;
        }
    }
    return !settings->lab ||
           wrong(test->own, ".lab is for the tests/ of a course; this test "
                            "belongs to the lab in whose folder it is");
}

static bool take_built_in_lab(struct lab_test *test)
{
    static const struct {
        const char *name;
        enum role service;
    } labs[] = {{"raft", 0},
                {"kvraft", ROLE_KV},
                {"kvraft1", ROLE_KVRAFT1},
                {"kvsrv", ROLE_KVSRV},
                {"kvsrv1", ROLE_KVSRV1}};
    const struct test_settings *settings = own_settings(test);
    if (settings->kinds[0] || settings->running || settings->setup) {
        return wrong(test->own, ".kinds, .running and .setup are for the tests "
                                "in the folder of your own lab");
    }
    for (size_t i = 0; i < countof(labs); i++) {
        if (strcmp(settings->lab ? settings->lab : "raft", labs[i].name) == 0) {
            test->service = labs[i].service;
            return true;
        }
    }
    return wrong(test->own,
                 ".lab must be raft, kvraft, kvraft1, kvsrv or kvsrv1; put the "
                 "tests of your own lab into its folder");
}

/* Long stalls would restart servers and demand progress, which the test has not
 * asked for: see stalled_body.h. So it gets short ones at most. */
static void add_test(const struct test_entry *entry)
{
    const struct test_body *body = entry->data;
    const struct test_settings *settings = body->settings;
    const char *part = entry->lab ? entry->lab : "own";
    struct lab_test *test = APPEND_TO(tests, test_count);
    *test = (struct lab_test){
        .name = entry->name,
        .title = text_as_utf8(body->title ? body->title : ""),
        .part = settings->part ? text_as_utf8(settings->part) : part,
        .file = entry->file,
        .line = entry->line,
        .servers = settings->servers,
        .points = entry->lab != NULL,
        .exact = !settings->stalls,
        .own_stalls = true,
        .time_limit_s = settings->time_limit_s,
        .unreliable = settings->unreliable,
        .own = entry,
        .body = own_run_body,
    };

    if (test->servers < 1 || test->servers > SERVERS_MOST) {
        wrong(entry, ".servers must be from 1 to %d", SERVERS_MOST);
    } else if (test->time_limit_s < 0 ||
               test->time_limit_s > OWN_TIME_LIMIT_S_MOST) {
        wrong(entry, ".time_limit_s must be at most %d", OWN_TIME_LIMIT_S_MOST);
    } else if (entry->lab) {
        take_kinds(test);
    } else {
        take_built_in_lab(test);
    }
}

static void add_about(const struct test_entry *entry)
{
    static_assert(TEST_ABOUT_MOST == 4, "as in LAB_TEST_ABOUT()");
    for (size_t i = 0; i < test_count; i++) {
        if (strcmp(tests[i].name, entry->name) == 0 &&
            strcmp(tests[i].file, entry->file) == 0) {
            memcpy(tests[i].about, entry->data, sizeof(tests[i].about));
            return;
        }
    }
    wrong(entry, "LAB_TEST_ABOUT() must name a test of the same file");
}

const struct lab_test *own_test(size_t number)
{
    return number < test_count ? &tests[number] : NULL;
}

void own_note_hiding(size_t number)
{
    tests[number].hides = true;
}

static void check_hook(const struct test_entry *entry)
{
    const struct test_hook *hook = entry->data;
    bool is_testers = strncmp(hook->rpc->name, "tester.", 7) == 0;
    const struct test_entry *first =
        own_find(entry->kind, entry->lab, entry->name);
    if (!first) {
        wrong(entry, "only the tests of your own lab can define this");
    } else if (first != entry) {
        wrong(entry, "%s:%d defines this too; remove one", first->file,
              first->line);
    } else if (is_testers != (entry->kind == ENTRY_HANDLER)) {
        wrong(entry, "TESTER_HANDLER() is for a TESTER_RPC(), and TEST_WATCH() "
                     "for a SERVER_RPC()");
    }
}

const char *own_begin(void)
{
    const struct test_entry *entry;
    for (size_t i = 0; (entry = own_entry(i)) != NULL; i++) {
        if (own_find(ENTRY_KIND, entry->lab, entry->name) == entry) {
            add_role(entry);
        }
    }
    for (size_t i = 0; !problem && (entry = own_entry(i)) != NULL; i++) {
        if (entry->kind == ENTRY_TEST) {
            add_test(entry);
        } else if (entry->kind == ENTRY_HANDLER || entry->kind == ENTRY_WATCH) {
            check_hook(entry);
        } else if (entry->kind == ENTRY_CLERKS && entry->lab &&
                   !own_find(ENTRY_KIND, entry->lab, entry->name)) {
            wrong(entry, "SERVER_CLERKS() needs a SERVER_KIND() of this name");
        }
    }
    for (size_t i = 0; !problem && (entry = own_entry(i)) != NULL; i++) {
        if (entry->kind == RAFTLAB_ENTRY_ABOUT) {
            add_about(entry);
        }
    }
    return problem;
}
