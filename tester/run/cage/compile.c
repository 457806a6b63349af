/* compile.c - runs a compiler that sees nothing but what it needs.
 * Layer: tester/run/cage. See compile.h; compile_enter.c is the other side. */
#include "tester/run/cage/compile.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/descriptors.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/cage/survey.h"
#include "tester/util/append.h"
#include "tester/util/text.h"
#include "tester/util/wall_clock.h"

bool compile_has_cage(void)
{
    return cage_has(CAGE_BUBBLEWRAP) || cage_has(CAGE_LANDLOCK);
}

const char *compile_cage_text(enum compile_cage cage)
{
    static char text[256];
    static const enum cage_part_id spaces[] = {CAGE_PID_NS, CAGE_NET_NS,
                                               CAGE_IPC_NS};
    size_t count;
    if (cage == COMPILE_BUBBLEWRAP) {
        return "a cage of bubblewrap";
    }
    if (cage == COMPILE_UNCAGED) {
        return "no cage";
    }
    const struct cage_part *parts = cage_survey(&count);
    size_t used = (size_t)snprintf(text, sizeof(text), "a cage of landlock");
    for (size_t i = 0; i < sizeof(spaces) / sizeof(spaces[0]); i++) {
        if (cage_has(spaces[i])) {
            used += (size_t)snprintf(text + used, sizeof(text) - used, ", %s",
                                     parts[spaces[i]].name);
        }
    }
    snprintf(text + used, sizeof(text) - used, " (no bubblewrap: %s)",
             parts[CAGE_BUBBLEWRAP].stands ? "the compiler fails in it"
                                           : parts[CAGE_BUBBLEWRAP].why);
    return text;
}

/* ---- What comes out -----------------------------------------------------*/

struct stream {
    int fd; /* -1: ended */
    uint8_t *bytes;
    size_t used, room;
    bool cut;
};

/* Read all, keep what there is room for. */
static void take(struct stream *stream)
{
    uint8_t block[65536];
    ssize_t n = read(stream->fd, block, sizeof(block));
    if (n < 0 && errno == EINTR) {
        return;
    }
    if (n <= 0) {
        close(stream->fd);
        stream->fd = -1;
        return;
    }
    size_t taken = (size_t)n;
    if (taken > stream->room - stream->used) {
        taken = stream->room - stream->used;
        stream->cut = true;
    }
    stream->bytes = lab_xrealloc(stream->bytes, stream->used + taken + 1);
    memcpy(stream->bytes + stream->used, block, taken);
    stream->used += taken;
}

/* Until the stream ends. */
static enum compile_end follow(const struct compile_job *job,
                               struct stream *stream)
{
    enum { LOOK_MS = 100 }; /* at the flag, which a signal may set before */
    double end = wall_s() + COMPILE_LIMIT_S;
    while (stream->fd >= 0) {
        int count = poll(&(struct pollfd){stream->fd, POLLIN, 0}, 1, LOOK_MS);
        if (*job->stop) {
            return COMPILE_STOPPED;
        }
        if (wall_s() > end) {
            return COMPILE_TOO_LONG;
        }
        if (count > 0) {
            take(stream);
        }
    }
    return COMPILE_DONE;
}

/* As a string. A line that was cut could end in a part of the copy's path. */
static void end_text(struct stream *messages)
{
    const uint8_t *line_end = memrchr(messages->bytes, '\n', messages->used);
    if (messages->cut && line_end) {
        messages->used = (size_t)(line_end - messages->bytes);
    }

    for (size_t i = 0; i < messages->used; i++) {
        messages->bytes[i] = messages->bytes[i] ? messages->bytes[i] : '?';
    }
    messages->bytes[messages->used] = '\0';
}

/* ---- The process --------------------------------------------------------*/

/* A job in one of the cages. */
struct attempt {
    const struct compile_job *job;
    const struct compiler_needs *needs;
    enum compile_cage cage;
};

/* Only the standard descriptors are left. */
static _Noreturn void child(struct attempt attempt, int messages)
{
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    setpgid(0, 0);
    if (nothing < 0 || dup2(messages, STDOUT_FILENO) < 0 ||
        dup2(messages, STDERR_FILENO) < 0 || dup2(nothing, STDIN_FILENO) < 0 ||
        !descriptors_close_from(STDERR_FILENO + 1)) {
        perror("setting up descriptors");
        _exit(COMPILE_NOT_STARTED);
    }
    compile_enter(attempt.job, attempt.needs, attempt.cage);
}

static bool mentions(const struct stream *messages, const char *words)
{
    return messages->used > 0 &&
           memmem(messages->bytes, messages->used, words, strlen(words));
}

/* A disk may have room for the known good file, but not for a large program.
 * The compiler has no locale, so these words are never translated. */
static bool ran_out_of_room(const struct stream *messages)
{
    return mentions(messages, "No space left on device") ||
           mentions(messages, "Disk quota exceeded");
}

/* If one of its programs is killed, the driver exits as it does after an error
 * in the sources, so only its words tell. Our own limits send other signals. */
static bool was_killed(int status, const struct stream *messages)
{
    static const char *const words[] = {
        "fatal error: Killed signal terminated program",     /* gcc */
        "fatal error: Terminated signal terminated program", /* gcc */
        "fatal error: ld terminated with signal 9",          /* collect2 */
        "error: unable to execute command: Killed",          /* clang */
    };
    bool was = WIFSIGNALED(status) || WEXITSTATUS(status) == 128 + SIGKILL ||
               WEXITSTATUS(status) == 128 + SIGTERM;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        was |= mentions(messages, words[i]);
    }
    return was;
}

static enum compile_end run(struct attempt attempt, struct stream *messages)
{
    int said[2];
    int status = 0;
    if (pipe2(said, O_CLOEXEC) != 0) {
        return COMPILE_BROKEN;
    }
    pid_t pid = fork();
    if (pid == 0) {
        child(attempt, said[1]);
    }
    close(said[1]);

    messages->fd = said[0];
    enum compile_end end = follow(attempt.job, messages);
    if (pid < 0) {
        return COMPILE_BROKEN;
    }
    if (end != COMPILE_DONE) {
        kill(-pid, SIGKILL);
    }
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (end == COMPILE_DONE && WIFEXITED(status) &&
        WEXITSTATUS(status) == COMPILE_NOT_STARTED) {
        return COMPILE_BROKEN;
    }
    if (end != COMPILE_DONE || status == 0) {
        return end;
    }
    if (was_killed(status, messages)) {
        return COMPILE_KILLED;
    }
    return ran_out_of_room(messages) ? COMPILE_NO_ROOM : COMPILE_REFUSED;
}

static bool take_output(const struct private_copy *copy,
                        struct compile_result *result)
{
    struct bytes output;
    bool is_read = private_copy_read_output(copy, COMPILE_OUTPUT, &output);
    result->output = output.data;
    result->output_bytes = output.size;
    return is_read;
}

static enum compile_end compile_once(struct attempt attempt,
                                     struct compile_result *result)
{
    const struct compile_job *job = attempt.job;
    struct stream messages = {.fd = -1, .room = COMPILE_MESSAGE_KIB << 10};
    *result = (struct compile_result){.cage = attempt.cage};

    /* No compiler finds what an earlier one has written. */
    if (mkdir(job->copy->output, 0700) != 0) {
        result->messages =
            text_of("cannot make %s: %s\n", job->copy->output, strerror(errno));
        return COMPILE_BROKEN;
    }
    enum compile_end end = run(attempt, &messages);
    if (end == COMPILE_DONE && !take_output(job->copy, result)) {
        end = COMPILE_BROKEN;
    }
    remove_folder(job->copy->output);

    if (messages.used > 0) {
        end_text(&messages);
        result->messages = (char *)messages.bytes;
        result->messages_cut = messages.cut;
        private_copy_name_originals(job->copy, result->messages);
    }
    return end;
}

#define KNOWN_GOOD "/.raftlab/known-good"

/* Compile a correct file in place of the job's sources. It lies apart from
 * them, so that none of them can stand in for a header that it includes.
 * <errno.h> needs the kernel's headers, which may lie apart from those of libc.
 */
static enum compile_end compile_known_good(struct attempt attempt,
                                           struct compile_result *result)
{
    const struct compile_job *job = attempt.job;
    const char *source = job->is_cxx ? "#include <raftapi/raftapi.hpp>\n"
                                     : "#include <errno.h>\n"
                                       "#include <pthread.h>\n"
                                       "#include <raftapi/raftapi.h>\n";
    *result = (struct compile_result){.output = NULL};
    if (!private_copy_write(job->copy, KNOWN_GOOD, bytes_of_text(source))) {
        return COMPILE_BROKEN;
    }

    struct word_list command = {NULL, 0};
    for (size_t i = 0; i < job->flag_count; i++) {
        words_add(&command, job->command[i]);
    }
    words_add(&command, job->is_cxx ? "-xc++" : "-xc");
    words_add(&command, PRIVATE_COPY_LINK KNOWN_GOOD);

    struct compile_job trial = *job;
    trial.command = command.at;
    attempt.job = &trial;
    enum compile_end end = compile_once(attempt, result);

    free(command.at);
    return end;
}

static bool blames_sources(enum compile_end end)
{
    return end == COMPILE_REFUSED || end == COMPILE_TOO_LONG;
}

/* A missing assembler or library, a damaged header, or a cage that hides too
 * much also makes the compiler fail. */
static enum compile_end compile_in_cage(struct attempt attempt,
                                        struct compile_result *result)
{
    enum compile_end end = compile_once(attempt, result);
    if (!blames_sources(end)) {
        return end;
    }

    struct compile_result trial;
    enum compile_end trial_end = compile_known_good(attempt, &trial);
    if (trial_end == COMPILE_DONE) {
        compile_result_free(&trial);
        return end;
    }

    /* The messages about the sources would send their author after errors that
     * may not exist. */
    compile_result_free(result);
    *result = trial;
    return blames_sources(trial_end) ? COMPILE_BROKEN : trial_end;
}

static bool may_try(struct attempt attempt)
{
    if (attempt.cage == COMPILE_UNCAGED) {
        return attempt.job->trust == TRUST_IF_NO_CAGE_WORKS ||
               (attempt.job->trust == TRUST_IF_NO_CAGE_EXISTS &&
                !compile_has_cage());
    }
    return !attempt.needs->problem &&
           cage_has(attempt.cage == COMPILE_BUBBLEWRAP ? CAGE_BUBBLEWRAP
                                                       : CAGE_LANDLOCK);
}

enum compile_end compile(const struct compile_job *job,
                         struct compile_result *result)
{
    *result = (struct compile_result){.output = NULL};
    if (!compile_has_cage() && job->trust == TRUST_NEVER) {
        return COMPILE_NO_CAGE;
    }
    cage_has(CAGE_SECCOMP); /* surveys before the fork */

    struct compiler_needs needs = compiler_needs_of(job);
    result->messages = needs.problem ? lab_xstrdup(needs.problem) : NULL;

    enum compile_end end = *job->stop ? COMPILE_STOPPED : COMPILE_BROKEN;
    for (int cage = 0; cage <= COMPILE_UNCAGED && end == COMPILE_BROKEN;
         cage++) {
        struct attempt attempt = {job, &needs, (enum compile_cage)cage};
        if (may_try(attempt)) {
            compile_result_free(result);
            end = compile_in_cage(attempt, result);
        }
    }

    compiler_needs_free(&needs);
    return end;
}

void compile_result_free(struct compile_result *result)
{
    free(result->output);
    free(result->messages);
    *result = (struct compile_result){.output = NULL};
}
