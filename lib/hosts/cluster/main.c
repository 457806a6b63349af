/* main.c - the launcher of a cluster.
 * Layer: hosts/cluster. "raftlab cluster" checks the options, and executes
 *
 *     cluster-host VERSION RAFT.so SERVICE.so DIR SERVERS HISTORY TOPICS CHECK
 *         CODE
 *
 * SERVERS may be 0, and the three after it may be empty. CHECK is the command
 * that checks the history, and CODE says whose code runs; both are printed. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/version.h"
#include "hosts/cluster/launcher.h"
#include "hosts/cluster/resp.h"
#include "hosts/cluster/sockets.h"

enum { REFRESH_MS = 200 };

struct cluster cluster = {.me = -1, .history = -1};

void give_up(const char *format, ...)
{
    char text[4096];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    dprintf(STDERR_FILENO, "raftlab: %s\n", text);
    _exit(2);
}

/* The lines that say whose code runs. A refusal to start omits them. */
static const char *cluster_code;

static void read_arguments(int argc, char **argv)
{
    if (argc != 10 || strcmp(argv[1], RAFTLAB_VERSION) != 0) {
        give_up("%s is run by 'raftlab cluster' of version " RAFTLAB_VERSION,
                argv[0]);
    }
    struct resp *trial = resp_new();
    if (!trial) {
        give_up("cluster needs hiredis, which was missing when raftlab was "
                "built; install libhiredis-dev (or hiredis-devel), and build "
                "raftlab again");
    }
    resp_free(trial);
    cluster.raft_path = argv[2];
    cluster.service_path = argv[3];
    cluster.dir = argv[4];
    cluster.count = (int)strtol(argv[5], NULL, 10);
    cluster.topics = argv[7];
    LAB_ASSERT(cluster.count >= 0 && cluster.count <= SERVERS_MAX);
}

/* Return a descriptor that is readable once the cluster is to stop. */
static int prepare_process(void)
{
    struct rlimit files;
    sigset_t ending;
    sigemptyset(&ending);
    sigaddset(&ending, SIGINT);
    sigaddset(&ending, SIGTERM);
    if (signal(SIGHUP, SIG_IGN) != SIG_IGN) { /* as under nohup */
        signal(SIGHUP, SIG_DFL);
        sigaddset(&ending, SIGHUP);
    }
    signal(SIGCHLD, SIG_DFL);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGTTIN, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN);
    /* Each open call takes a descriptor. With too few, some calls fail. */
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &files);
    }
    cluster.gauges =
        mmap(NULL, (SERVERS_MAX + 1) * sizeof(struct gauges),
             PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int fd = signalfd(-1, &ending, 0);
    if (cluster.gauges == MAP_FAILED || fd < 0 ||
        sigprocmask(SIG_BLOCK, &ending, NULL) != 0) {
        give_up("cannot start the cluster: %s", strerror(errno));
    }
    return fd;
}

/* A call to a server that is down fails at once, as if its port were closed. */
static void refuse_callers(int server)
{
    int fd;
    for (int i = 0; i < SOMAXCONN; i++) {
        if ((fd = accept(cluster.listeners[server], NULL, NULL)) < 0) {
            return;
        }
        close(fd);
    }
}

/* Wait for one round of events. False: the user has ended the cluster. */
static bool attend(int signals)
{
    struct pollfd watched[SERVERS_MAX + 3] = {
        {.fd = signals, .events = POLLIN},
        {.fd = console_listens() ? STDIN_FILENO : -1, .events = POLLIN}};
    struct pollfd *of_child = watched + 2;
    for (int i = 0; i <= cluster.count; i++) {
        of_child[i].fd =
            children[i].pid ? children[i].output : cluster.listeners[i];
        of_child[i].events = POLLIN;
    }
    if (poll(watched, cluster.count + 3, REFRESH_MS) < 0 && errno != EINTR) {
        give_up("cannot watch the servers: %s", strerror(errno));
    }
    for (int i = 0; i <= cluster.count; i++) {
        if (of_child[i].revents) {
            (children[i].pid ? child_drain : refuse_callers)(i);
        }
    }
    return !watched[0].revents && (!watched[1].revents || console_read());
}

/* Return the exit status. Without its front, a cluster is of no use. */
static int run(int signals)
{
    while (attend(signals)) {
        int ended, status;
        while ((ended = child_ended(&status)) >= 0) {
            console_ended(ended, status);
            if (ended == cluster.count) {
                return 1;
            }
        }
        console_refresh();
    }
    return 0;
}

int main(int argc, char **argv)
{
    read_arguments(argc, argv);
    int signals = prepare_process();
    bool has_data = folder_open();
    history_open(argv[6], has_data);
    cluster_code = argv[9];
    for (int i = 0; i <= cluster.count; i++) {
        cluster.listeners[i] = socket_listen(&cluster.ports[i]);
    }
    folder_note_start();
    for (int i = 0; i <= cluster.count; i++) {
        child_fork(i);
    }
    fputs(cluster_code, stdout);
    console_begin();
    console_refresh();
    int status = run(signals);
    for (int i = cluster.count; i >= 0; i--) {
        child_kill(i);
    }
    folder_note_stop();
    folder_close();
    console_end(argv[8]);
    fflush(stdout); /* a warning follows the command that it is about */
    history_close(argv[6]);
    return status;
}
