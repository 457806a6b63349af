/* result.c - turns the harness's verdict into a program's result.
 * Layer: embed. See result.h. */
#include "embed/result.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "base/text.h"
#include "tester/cluster/tape/head.h"
#include "tester/cluster/tape/write.h"
#include "tester/util/file_kind.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

/* ---- The code that ran --------------------------------------------------*/

static void put_layer(struct text *text, enum origin origin, const char *noun,
                      const char *impl)
{
    if (origin == ORIGIN_PLUGIN) {
        text_put(text, "the %s of %s", noun, impl);
    } else {
        text_put(text, "the %s %s",
                 origin == ORIGIN_REFERENCE ? "reference" : "program's own",
                 noun);
    }
}

static void name_code(const struct ended_run *ended,
                      struct raftlab_result *result)
{
    struct text text = TEXT_IN(result->code);
    enum origin raft = ended->code->raft.origin;
    enum origin service = ended->code->service.origin;
    result->has_own_raft = raft > ORIGIN_REFERENCE;
    result->has_own_service = service > ORIGIN_REFERENCE;

    if (service != ORIGIN_NONE && service != raft) {
        put_layer(&text, service, "service", ended->options->impl);
        text_put(&text, " on ");
    }
    put_layer(&text, raft, service == raft ? "service and Raft" : "Raft",
              ended->options->impl);
}

/* ---- The tape -----------------------------------------------------------*/

/* The caller frees it. */
static char *tape_path(const struct ended_run *ended, uint64_t hash)
{
    const char *path = ended->options->tape;
    struct stat about;
    if (stat(path, &about) != 0 || !S_ISDIR(about.st_mode)) {
        return lab_xstrdup(path);
    }
    return text_of("%s%sseed-%" PRIu64 "-%06" PRIx64 ".tape", path,
                   text_ends_with(path, "/") ? "" : "/", ended->options->seed,
                   hash >> 40);
}

/* Returns 0, or an errno. */
static int keep_tape(const struct ended_run *ended,
                     const struct raftlab_result *result, const char *path)
{
    const struct lab *lab = ended->lab;
    struct tape_origin origin = {
        .impl = result->code,
        .needs_impl = result->has_own_raft || result->has_own_service,
    };
    int error = tape_write_head(ended->events, lab->test, lab->run,
                                lab->verdict, &origin);
    if (error != 0) {
        return error;
    }

    struct new_file file;
    return new_file_open(&file, path) == LAB_OK &&
                   new_file_keep_copy(&file, ended->events) == LAB_OK
               ? 0
               : errno;
}

static void put_word(struct text *text, const char *before, const char *word)
{
    OWNED char *quoted = text_for_shell(word);
    text_put(text, "%s%s", before, quoted);
}

static void put_tape(struct text *text, const struct ended_run *ended,
                     const struct raftlab_result *result)
{
    if (!ended->events) {
        text_put(
            text,
            "\nto keep a tape for raftlab why, set RAFTLAB_TAPE=failed.tape");
        return;
    }

    static const struct file_kind tape = {"a tape", .begins = TAPE_MAGIC "*"};
    OWNED char *path = tape_path(ended, result->hash);
    int error = 0;
    if (!file_kind_may_replace(&tape, path)) {
        text_put(text,
                 "\nits tape is not kept, because %s is another kind of "
                 "file; choose another name",
                 path);
    } else if ((error = keep_tape(ended, result, path)) != 0) {
        text_put(text, "\nits tape cannot be written to %s: %s", path,
                 strerror(error));
    } else if (code_has(ended->code, ORIGIN_PROGRAM)) {
        OWNED char *absolute = realpath(path, NULL);
        put_word(text, "\nnext, in the folder of that code: raftlab why ",
                 absolute ? absolute : path);
        text_put(text, " --impl .");
    } else {
        put_word(text, "\nnext: raftlab why ", path);
        if (ended->options->impl) {
            put_word(text, " --impl ", ended->options->impl);
        }
    }
}

/* ---- The verdict --------------------------------------------------------*/

struct judgement {
    enum raftlab_outcome outcome;
    const char *rule, *sentence;
};

/* --wrap does not reach a call within one object file. */
static bool has_hidden_raft(const struct ended_run *ended)
{
    const struct server *first = ended->lab->servers;
    return ended->code->service.origin != ORIGIN_PLUGIN && first && first->kv &&
           !first->raft;
}

static struct judgement judge(const struct ended_run *ended)
{
    const struct verdict *verdict = ended->lab->verdict;
    const char *misuse = sim_end_text(SIM_MISUSE);
    const char *rule = verdict->rule[0] != '\0'
                           ? verdict->rule
                           : sim_end_text(verdict->run.end);

    switch (verdict->kind) {
    case VERDICT_PASS:
        return (struct judgement){RAFTLAB_PASSED, "", ""};
    case VERDICT_UNKNOWN:
        return (struct judgement){RAFTLAB_UNDECIDED, "undecided",
                                  verdict->what};
    case VERDICT_INTERNAL:
    case VERDICT_NOT_JUDGED:
    case VERDICT_NOT_APPLICABLE:
        return (struct judgement){RAFTLAB_UNDECIDED, rule, verdict->what};
    default:
        break;
    }

    if (ended->has_shared_tls) {
        return (struct judgement){
            RAFTLAB_MISUSED, misuse,
            "the threads of linked code share their thread-local variables, "
            "which may be why this run has not passed, so load it as a plug-in "
            "with the option impl"};
    }
    if (has_hidden_raft(ended)) {
        return (struct judgement){
            RAFTLAB_MISUSED, misuse,
            "kv_make() has not called a raft_make() in another file; keep the "
            "Raft in a file of its own and compile without -flto, or load both "
            "with the option impl"};
    }
    return (struct judgement){verdict->run.end == SIM_MISUSE ? RAFTLAB_MISUSED
                                                             : RAFTLAB_FAILED,
                              rule, verdict->what};
}

static int put_warnings(struct text *text, const struct ended_run *ended,
                        enum raftlab_outcome outcome)
{
    const struct notes *notes = &ended->lab->verdict->noted;
    const char *warnings[VERDICT_NOTES + 2];
    int count = 0;

    if (ended->options->real) {
        warnings[count++] = "real threads are not checked for the majority "
                            "behind a commit or an election";
    } else if (ended->code->hides_commands) {
        warnings[count++] =
            "the majority behind a commit was not checked; link with the flags "
            "of 'pkg-config --libs raftlab-kvraft'";
    }
    if (outcome == RAFTLAB_PASSED && ended->has_shared_tls) {
        warnings[count++] = "all threads have shared their thread-local "
                            "variables; the option impl gives each its own";
    }
    for (uint32_t i = 0; i < notes->count; i++) {
        warnings[count++] = notes->at[i].what;
    }

    for (int i = 0; i < count; i++) {
        text_put(text, "\nwarning: %s", warnings[i]);
    }
    return count;
}

/* The verdict belongs to whichever thread runs next. */
static const char *keep_for_caller(const char *threads)
{
    static thread_local char *kept;
    free(kept);
    kept = threads[0] != '\0' ? lab_xstrdup(threads) : NULL;
    return kept ? kept : "";
}

struct raftlab_result result_of_run(const struct ended_run *ended)
{
    const struct sim_result *run = &ended->lab->verdict->run;
    struct judgement judged = judge(ended);
    struct raftlab_result result = {
        .outcome = judged.outcome,
        .hash = run->hash,
        .ended_at = run->now,
        .threads = keep_for_caller(run->threads),
    };
    text_put(&TEXT_IN(result.rule), "%s", judged.rule);
    name_code(ended, &result);

    struct text text = TEXT_IN(result.text);
    double seconds = (double)run->now / SIM_SECOND;
    text_put(&text, "seed %" PRIu64, ended->options->seed);
    if (judged.outcome == RAFTLAB_PASSED) {
        text_put(&text, " passed after %.3f s with %s", seconds, result.code);
    } else {
        text_put(&text, ", at %.3f s: %s: %s\nit ran %s", seconds, judged.rule,
                 judged.sentence, result.code);
    }

    if (judged.outcome == RAFTLAB_FAILED && ended->may_have_statics) {
        text_put(&text, "\nif this seed passes alone, look for static "
                        "variables, or use the option impl");
    }
    if (judged.outcome == RAFTLAB_FAILED && !ended->options->real) {
        put_tape(&text, ended, &result);
    }

    /* Those checks are about Raft, and the reference is not under test. */
    const struct gaps *gaps = &ended->lab->verdict->gaps;
    if (judged.outcome == RAFTLAB_PASSED && result.has_own_raft &&
        gaps->unchecked != 0) {
        text_put(&text, "\nnot checked: ");
        gaps_put_unchecked(&text, gaps);
    }

    result.warnings = put_warnings(&text, ended, judged.outcome);
    return result;
}

struct raftlab_result result_without_run(enum raftlab_outcome outcome,
                                         const char *reason)
{
    struct raftlab_result result = {.outcome = outcome, .threads = ""};
    const char *rule =
        sim_end_text(outcome == RAFTLAB_MISUSED ? SIM_MISUSE : SIM_BUG);
    text_put(&TEXT_IN(result.rule), "%s", rule);
    text_put(&TEXT_IN(result.text), "%s: %s", rule, reason);
    return result;
}
