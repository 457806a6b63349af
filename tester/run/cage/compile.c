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

const char *compile_cage_text(void)
{
    static char text[256];
    static const enum cage_part_id spaces[] = {CAGE_PID_NS, CAGE_NET_NS,
                                               CAGE_IPC_NS};
    size_t count;
    if (cage_has(CAGE_BUBBLEWRAP)) {
        return "a cage of bubblewrap";
    }
    if (!cage_has(CAGE_LANDLOCK)) {
        return NULL;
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
             parts[CAGE_BUBBLEWRAP].why);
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

/* Until both streams end. */
static enum compile_end follow(const struct compile_job *job,
                               struct stream *streams)
{
    enum { LOOK_MS = 100 }; /* at the flag, which a signal may set before */
    double end = wall_s() + COMPILE_LIMIT_S;
    while (streams[0].fd >= 0 || streams[1].fd >= 0) {
        struct pollfd ready[] = {{streams[0].fd, POLLIN, 0},
                                 {streams[1].fd, POLLIN, 0}};
        int count = poll(ready, 2, LOOK_MS);
        if (*job->stop) {
            return COMPILE_STOPPED;
        }
        if (wall_s() > end) {
            return COMPILE_TOO_LONG;
        }
        for (int i = 0; i < 2 && count > 0; i++) {
            if (ready[i].revents != 0) {
                take(&streams[i]);
            }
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

/* Only the standard descriptors and that of the output are left. */
static _Noreturn void child(const struct compile_job *job, int messages,
                            int output)
{
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    setpgid(0, 0);
    /* First out of the way of the numbers to be taken. */
    output = fcntl(output, F_DUPFD_CLOEXEC, COMPILE_OUTPUT_FD + 1);
    if (nothing < 0 || output < 0 || dup2(messages, STDOUT_FILENO) < 0 ||
        dup2(messages, STDERR_FILENO) < 0 || dup2(nothing, STDIN_FILENO) < 0 ||
        dup2(output, COMPILE_OUTPUT_FD) < 0 ||
        !descriptors_close_from(COMPILE_OUTPUT_FD + 1)) {
        perror("setting up descriptors");
        _exit(1);
    }
    compile_enter(job);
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

static enum compile_end run(const struct compile_job *job,
                            struct stream *messages, struct stream *output)
{
    int said[2];
    int made[2];
    int status = 0;
    if (pipe2(said, O_CLOEXEC) != 0) {
        return COMPILE_BROKEN;
    }
    if (pipe2(made, O_CLOEXEC) != 0) {
        close(said[0]);
        close(said[1]);
        return COMPILE_BROKEN;
    }
    pid_t pid = fork();
    if (pid == 0) {
        child(job, said[1], made[1]);
    }
    close(said[1]);
    close(made[1]);
    struct stream streams[] = {*messages, *output};
    streams[0].fd = said[0];
    streams[1].fd = made[0];
    enum compile_end end = follow(job, streams);
    *messages = streams[0];
    *output = streams[1];
    if (pid < 0) {
        return COMPILE_BROKEN;
    }
    if (end != COMPILE_DONE) {
        kill(-pid, SIGKILL);
    }
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (end == COMPILE_DONE && output->used == 0) {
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

static enum compile_end compile_once(const struct compile_job *job,
                                     struct compile_result *result)
{
    const size_t kib = 1024;
    struct stream messages = {.fd = -1, .room = COMPILE_MESSAGE_KIB * kib};
    struct stream output = {.fd = -1, .room = COMPILE_FILE_MIB * kib * kib + 1};
    *result = (struct compile_result){.output = NULL};
    if (!compile_cage_text() && !job->trusted) { /* surveys before the fork */
        return COMPILE_NO_CAGE;
    }
    cage_has(CAGE_SECCOMP);

    /* No compiler finds what an earlier one has written. */
    if (mkdir(job->copy->output, 0700) != 0) {
        result->messages =
            text_of("cannot make %s: %s\n", job->copy->output, strerror(errno));
        return COMPILE_BROKEN;
    }
    enum compile_end end = run(job, &messages, &output);
    remove_folder(job->copy->output);

    if (messages.used > 0) {
        end_text(&messages);
        result->messages = (char *)messages.bytes;
        result->messages_cut = messages.cut;
        private_copy_name_originals(job->copy, result->messages);
    }
    if (end == COMPILE_DONE) { /* behind the byte that says "started" */
        result->output_bytes = output.used - 1;
        memmove(output.bytes, output.bytes + 1, result->output_bytes);
        result->output = output.bytes;
    } else {
        free(output.bytes);
    }
    return end;
}

#define KNOWN_GOOD "/.raftlab/known-good"

/* Compile a correct file in place of the job's sources. It lies apart from
 * them, so that none of them can stand in for a header that it includes.
 * <errno.h> needs the kernel's headers, which may lie apart from those of libc.
 */
static enum compile_end compile_known_good(const struct compile_job *job,
                                           struct compile_result *result)
{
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
    enum compile_end end = compile_once(&trial, result);

    free(command.at);
    return end;
}

static bool blames_sources(enum compile_end end)
{
    return end == COMPILE_REFUSED || end == COMPILE_TOO_LONG;
}

/* A missing assembler or library, a damaged header, or a cage that hides too
 * much also makes the compiler fail. */
enum compile_end compile(const struct compile_job *job,
                         struct compile_result *result)
{
    enum compile_end end = compile_once(job, result);
    if (!blames_sources(end)) {
        return end;
    }

    struct compile_result trial;
    enum compile_end trial_end = compile_known_good(job, &trial);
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

void compile_result_free(struct compile_result *result)
{
    free(result->output);
    free(result->messages);
    *result = (struct compile_result){.output = NULL};
}
