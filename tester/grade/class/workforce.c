/* workforce.c - runs a task for each submission in a process of its own.
 * Layer: tester/grade/class. See workforce.h.
 *
 * Results are kept as text until the last child has started. A fork copies the
 * parent's page tables, so a growing tree of JSON would make the work
 * quadratic. */
#include "tester/grade/class/workforce.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/options.h"
#include "tester/util/child.h"

struct slot {
    pid_t pid; /* 0: it is free */
    int fd;    /* a file in memory, for the result */
    size_t number;
};

static bool start(const struct workforce *workforce, struct slot *slot,
                  size_t number)
{
    int fd = memfd_create("result", MFD_CLOEXEC);
    pid_t pid = fd >= 0 ? child_start(SIGKILL) : -1;
    if (pid == 0) {
        setpgid(0, 0); /* Ctrl-C reaches it once, by way of the parent */
        json_t *result = workforce->task(workforce->context, number);
        char *text = json_dumps(result, JSON_COMPACT);
        fflush(stdout);
        _exit(!text || dprintf(fd, "%s", text) < 0);
    }
    if (pid < 0) {
        complain_of_runs(errno);
        close(fd);
        return false;
    }
    *slot = (struct slot){pid, fd, number};
    return true;
}

static char *take_text(struct slot *slot, int status)
{
    struct stat about;
    char *text = NULL;
    if (status == 0 && fstat(slot->fd, &about) == 0) {
        text = lab_xcalloc((size_t)about.st_size + 1, 1);
        if (pread(slot->fd, text, (size_t)about.st_size, 0) != about.st_size) {
            text[0] = '\0';
        }
    }
    close(slot->fd);
    slot->pid = 0;
    return text;
}

/* False: the work must stop. Otherwise a task that ends is counted. */
static bool wait_for_one(const struct workforce *workforce, struct slot *slots,
                         char **texts, size_t *ended)
{
    int status = 0;
    pid_t pid = wait(&status);
    for (size_t i = 0; i < workforce->parallel; i++) {
        if (slots[i].pid == pid) {
            char *text = texts[slots[i].number] = take_text(&slots[i], status);
            json_auto_t *result = text ? json_loads(text, 0, NULL) : NULL;
            bool goes_on =
                workforce->ended(workforce->context, slots[i].number, result);
            *ended += goes_on;
            return goes_on;
        }
    }
    return true;
}

static size_t run_all(const struct workforce *workforce, struct slot *slots,
                      char **texts)
{
    const volatile sig_atomic_t *stop = interrupt_watch();
    size_t started = 0, ended = 0;
    bool ok = true;
    signal(SIGCHLD,
           SIG_DFL); /* if it were ignored, wait() would tell nothing */
    while (ok && !*stop && ended < workforce->count) {
        struct slot *slot = slots;
        if (started < workforce->count &&
            started - ended < workforce->parallel) {
            while (slot->pid != 0) {
                slot++;
            }
            ok = start(workforce, slot, started++);
        } else {
            ok = wait_for_one(workforce, slots, texts, &ended);
        }
    }
    for (size_t i = 0; i < workforce->parallel; i++) {
        if (slots[i].pid != 0) {
            kill(slots[i].pid, SIGTERM);
            child_wait(slots[i].pid);
            close(slots[i].fd);
        }
    }
    return ended;
}

json_t *workforce_run(const struct workforce *workforce)
{
    OWNED struct slot *slots = lab_xcalloc(workforce->parallel, sizeof(*slots));
    OWNED char **texts = lab_xcalloc(workforce->count + 1, sizeof(*texts));
    size_t ended = run_all(workforce, slots, texts);
    json_t *results = ended == workforce->count ? json_array() : NULL;
    if (!results) {
        complain("stopped after %zu of %zu submissions; run the same command "
                 "again to resume",
                 ended, workforce->count);
    }
    for (size_t i = 0; i < workforce->count; i++) {
        json_t *result =
            results && texts[i] ? json_loads(texts[i], 0, NULL) : NULL;
        json_array_append_new(results, result ? result : json_null());
        free(texts[i]);
    }
    return results;
}
