/* compile.c - runs a compiler that sees nothing but what it needs.
 * Layer: tester/run/cage. See compile.h; compile_enter.c is the other side. */
#include "tester/run/cage/compile.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/descriptors.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/cage/survey.h"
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

/* As a string. */
static void end_text(struct stream *messages)
{
    for (size_t i = 0; i < messages->used; i++) {
        messages->bytes[i] = messages->bytes[i] ? messages->bytes[i] : '?';
    }
    messages->bytes[messages->used] = '\0';
}

/* ---- The process --------------------------------------------------------*/

/* Only the standard descriptors and that of the output are left. */
static _Noreturn void child(const struct compile_job *job, const char *scratch,
                            int messages, int output)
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
    compile_enter(job, scratch);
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
    for (size_t i = 0;
         messages->used > 0 && i < sizeof(words) / sizeof(words[0]); i++) {
        was |= memmem(messages->bytes, messages->used, words[i],
                      strlen(words[i])) != NULL;
    }
    return was;
}

static enum compile_end run(const struct compile_job *job, const char *scratch,
                            struct stream *messages, struct stream *output)
{
    int said[2];
    int made[2];
    int status = 0;
    if (pipe2(said, O_CLOEXEC) != 0) {
        return COMPILE_NOT_STARTED;
    }
    if (pipe2(made, O_CLOEXEC) != 0) {
        close(said[0]);
        close(said[1]);
        return COMPILE_NOT_STARTED;
    }
    pid_t pid = fork();
    if (pid == 0) {
        child(job, scratch, said[1], made[1]);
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
        return COMPILE_NOT_STARTED;
    }
    if (end != COMPILE_DONE) {
        kill(-pid, SIGKILL);
    }
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (end == COMPILE_DONE && output->used == 0) {
        return COMPILE_NOT_STARTED;
    }
    if (end != COMPILE_DONE || status == 0) {
        return end;
    }
    return was_killed(status, messages) ? COMPILE_KILLED : COMPILE_REFUSED;
}

/* With bubblewrap all that is written lies in memory; else in a folder. */
static bool make_scratch(char *path, size_t bytes)
{
    const char *folder = getenv("TMPDIR");
    snprintf(path, bytes, "%s/raftlab-build.XXXXXX",
             folder && folder[0] == '/' ? folder : "/tmp");
    return mkdtemp(path) != NULL;
}

static enum compile_end compile_once(const struct compile_job *job,
                                     struct compile_result *result)
{
    const size_t kib = 1024;
    struct stream messages = {.fd = -1, .room = COMPILE_MESSAGE_KIB * kib};
    struct stream output = {.fd = -1, .room = COMPILE_FILE_MIB * kib * kib + 1};
    char scratch[4096];
    enum compile_end end = COMPILE_NOT_STARTED;
    *result = (struct compile_result){.output = NULL};
    if (!compile_cage_text() && !job->trusted) { /* surveys before the fork */
        return end;
    }
    cage_has(CAGE_SECCOMP);
    if (cage_has(CAGE_BUBBLEWRAP)) {
        end = run(job, NULL, &messages, &output);
    } else if (make_scratch(scratch, sizeof(scratch))) {
        end = run(job, scratch, &messages, &output);
        remove_folder(scratch);
    }
    if (messages.used > 0) {
        end_text(&messages);
        result->messages = (char *)messages.bytes;
        result->messages_cut = messages.cut;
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

/* A missing assembler or library, or a full disk, also makes the compiler fail.
 * Blame the sources only if the same flags can build an empty file. */
enum compile_end compile(const struct compile_job *job,
                         struct compile_result *result)
{
    enum compile_end end = compile_once(job, result);
    if (end != COMPILE_REFUSED) {
        return end;
    }
    const char *const empty[] = {"-include",
                                 job->is_cxx ? "cstddef" : "pthread.h",
                                 job->is_cxx ? "-xc++" : "-xc", "-", NULL};
    size_t bytes = job->flag_count * sizeof(empty[0]);
    const char **command = lab_xmalloc(bytes + sizeof(empty));
    memcpy(command, job->command, bytes);
    memcpy(command + job->flag_count, empty, sizeof(empty));
    struct compile_job control = *job;
    struct compile_result said;
    control.command = command;
    end = compile_once(&control, &said);
    compile_result_free(&said);
    free(command);
    return end == COMPILE_DONE      ? COMPILE_REFUSED
           : end == COMPILE_STOPPED ? end
                                    : COMPILE_NOT_STARTED;
}

void compile_result_free(struct compile_result *result)
{
    free(result->output);
    free(result->messages);
    *result = (struct compile_result){.output = NULL};
}
