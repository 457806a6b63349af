/* caged_symbolizer.c - a symbolizer in a process of its own.
 * Layer: tester/run/process. See caged_symbolizer.h. */
#include "tester/run/process/caged_symbolizer.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/bytes.h"
#include "tester/run/cage/cage.h"
#include "tester/run/process/runner_child.h"
#include "tester/util/child.h"
#include "tester/util/clean_text.h"

enum {
    CPU_S = 5,        /* for one answer, which usually takes a millisecond */
    PATIENCE_S = 300, /* the last resort, if it neither computes nor ends */
};

struct caged_symbolizer {
    pid_t pid; /* 0: there is no process */
    int socket;
};

/* ---- In its process -----------------------------------------------------*/

struct answer {
    size_t count;
    struct code_place places[INLINED_MAX];
};

static _Noreturn void serve(const void *file, size_t bytes)
{
    uint64_t offset;
    struct iovec part = {&offset, sizeof(offset)};
    struct msghdr question = {.msg_iov = &part, .msg_iovlen = 1};
    runner_child_silence();
    if (!CAGE_SANITIZED) {
        cage_enter(CAGE_OF_READER);
        cage_close_door();
    }
    runner_child_budget(CPU_S);
    struct symbolizer *symbolizer = symbolizer_of_memory(file, bytes);
    while (recvmsg(RUNNER_VERDICT_FD, &question, 0) == sizeof(offset)) {
        struct answer answer = {.count = 0};
        runner_child_budget(CPU_S);
        answer.count =
            symbolizer_find(symbolizer, offset, answer.places, INLINED_MAX);
        if (write(RUNNER_VERDICT_FD, &answer, sizeof(answer)) < 0) {
            break;
        }
    }
    _exit(0);
}

/* ---- In the runner ------------------------------------------------------*/

struct caged_symbolizer *caged_symbolizer_new(const void *file, size_t bytes)
{
    struct caged_symbolizer *symbolizer = lab_xcalloc(1, sizeof(*symbolizer));
    struct timeval patience = {.tv_sec = PATIENCE_S};
    sigset_t none;
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return symbolizer;
    }
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    sigemptyset(&none);
    struct runner_start start = {
        .options = &(struct runner_options){.parallel = 1},
        .job = &(struct runner_job){.test = NULL},
        .mask = &none,
        .parent = getpid(),
        .output_fd = ends[1],
        .verdict_fd = ends[1],
    };
    fflush(NULL); /* else the child would write its copy of the buffers */
    pid_t pid = fork();
    if (pid == 0) {
        runner_child_settle(&start);
        serve(file, bytes);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
    } else {
        *symbolizer = (struct caged_symbolizer){pid, ends[0]};
    }
    return symbolizer;
}

static void stop(struct caged_symbolizer *symbolizer)
{
    if (symbolizer->pid != 0) {
        close(symbolizer->socket);
        kill(symbolizer->pid, SIGKILL);
        child_wait(symbolizer->pid);
        symbolizer->pid = 0;
    }
}

void caged_symbolizer_free(struct caged_symbolizer *symbolizer)
{
    if (symbolizer) {
        stop(symbolizer);
        free(symbolizer);
    }
}

static bool ask(int socket, uint64_t offset, struct answer *answer)
{
    ssize_t got;
    if (send(socket, &offset, sizeof(offset), MSG_NOSIGNAL | MSG_DONTWAIT) <
        0) {
        return false;
    }
    do {
        got = read(socket, answer, sizeof(*answer));
    } while (got < 0 && errno == EINTR);
    return got == sizeof(*answer) && answer->count <= INLINED_MAX;
}

size_t caged_symbolizer_find(struct caged_symbolizer *symbolizer,
                             uint64_t offset,
                             struct code_place found[INLINED_MAX])
{
    struct answer answer;
    if (symbolizer->pid == 0 || !ask(symbolizer->socket, offset, &answer)) {
        stop(symbolizer);
        return 0;
    }
    for (size_t i = 0; i < answer.count; i++) {
        found[i] = answer.places[i];
        clean_line(found[i].function, sizeof(found[i].function));
        clean_line(found[i].file, sizeof(found[i].file));
    }
    return answer.count;
}
