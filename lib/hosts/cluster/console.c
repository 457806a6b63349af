/* console.c - shows the servers, and takes commands that break them.
 * Layer: hosts/cluster. The terminal keeps its usual mode, so nothing has to be
 * restored: the table is redrawn above the line that the user edits. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <spawn.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "hosts/cluster/launcher.h"
#include "hosts/cluster/sockets.h"

enum { REDRAW_MS = 150, FIRST_LEADER_S = 5 };

static const char help[] =
    "Commands: kill, restart, pause, resume or cut, with servers' numbers, "
    "leader\nor all, as in \"kill leader\" or \"cut 0 1\"; heal; status; "
    "quit.\n";

static struct {
    bool input_ended, is_typed;
    bool table_shown; /* directly above the cursor */
    char line[256];
    size_t line_bytes;
    int64_t sampled_ms, drawn_ms;
    int64_t doubt_ms; /* when to say that nobody has led yet; 0: it was said */
    uint64_t saves[SERVERS_MAX], saves_per_s[SERVERS_MAX];
    uint64_t led_term; /* the last whose leader was reported */
} console;

bool console_listens(void)
{
    pid_t foreground = tcgetpgrp(STDIN_FILENO);
    return !console.input_ended && (foreground < 0 || foreground == getpgrp());
}

static bool is_live(void)
{
    const char *terminal = getenv("TERM");
    return console.is_typed && console_listens() && isatty(STDOUT_FILENO) &&
           terminal && strcmp(terminal, "dumb") != 0;
}

/* ---- Output --------------------------------------------------------------*/

static const char *role_of(int server)
{
    return children[server].pid == 0          ? "down"
           : children[server].paused          ? "paused"
           : cluster.gauges[server].leads     ? "leader"
           : cluster.gauges[server].campaigns ? "candidate"
                                              : "follower";
}

static void print_table(const char *line_end)
{
    printf("server      pid  role       term  saves/s%s", line_end);
    for (int i = 0; i < cluster.count; i++) {
        char pid[16] = "-";
        if (children[i].pid != 0) {
            snprintf(pid, sizeof(pid), "%d", (int)children[i].pid);
        }
        printf("%6d %8s  %-9s %5" PRIu64 " %8" PRIu64, i, pid, role_of(i),
               cluster.gauges[i].term, console.saves_per_s[i]);
        const char *label = "  cut off from";
        for (int other = 0; other < cluster.count; other++) {
            if (cluster.gauges[other].side != cluster.gauges[i].side) {
                printf("%s %d", label, other);
                label = "";
            }
        }
        fputs(line_end, stdout);
    }
}

/* Make room for a message. typed: the user has just ended a line. */
static void hide_table(bool typed)
{
    if (console.table_shown && is_live()) {
        printf("\r\033[%dA\033[J", cluster.count + 2 + typed);
    }
    console.table_shown = false;
}

static void show_table(void)
{
    if (!is_live()) {
        console.table_shown = false;
    } else if (console.table_shown) {
        printf("\0337\r\033[%dA", cluster.count + 1);
        print_table("\033[K\n");
        printf("\0338");
    } else {
        putchar('\n');
        print_table("\n");
        printf("> ");
        console.table_shown = true;
    }
}

/* A paused or cut leader may not know of its successor. -1: there is none. */
static int find_leader(void)
{
    int leader = -1;
    for (int i = 0; i < cluster.count; i++) {
        if (cluster.gauges[i].leads &&
            (leader < 0 ||
             cluster.gauges[i].term > cluster.gauges[leader].term)) {
            leader = i;
        }
    }
    return leader;
}

void console_refresh(void)
{
    int leader = find_leader();
    if (leader >= 0 && cluster.gauges[leader].term > console.led_term) {
        console.led_term = cluster.gauges[leader].term;
        if (!is_live()) {
            printf("Server %d leads in term %" PRIu64 ".\n", leader,
                   console.led_term);
        }
    }
    if (console.led_term == 0 && console.doubt_ms > 0 &&
        now_ms() > console.doubt_ms) {
        console.doubt_ms = 0;
        hide_table(false);
        printf("No server has become leader in %d s, so clients will wait. "
               "Does the solution pass its tests?\n",
               FIRST_LEADER_S);
    }
    int64_t passed_ms = now_ms() - console.sampled_ms;
    if (passed_ms >= 1000) {
        console.sampled_ms += passed_ms;
        for (int i = 0; i < cluster.count; i++) {
            uint64_t saves = cluster.gauges[i].saves;
            console.saves_per_s[i] =
                ((saves - console.saves[i]) * 1000 + passed_ms / 2) / passed_ms;
            console.saves[i] = saves;
        }
    }
    if (!console.table_shown || now_ms() - console.drawn_ms >= REDRAW_MS) {
        console.drawn_ms = now_ms();
        show_table();
    }
    fflush(stdout);
}

static void print_tail(const struct child *child)
{
    enum { LINES = 12 };
    size_t end =
        child->tail_bytes - (child->tail[child->tail_bytes - 1] == '\n');
    size_t start = end;
    for (int lines = 0; start > 0; start--) {
        if (child->tail[start - 1] == '\n' && ++lines == LINES) {
            break;
        }
    }
    printf(" Its last output:\n    ");
    for (size_t i = start; i < end; i++) {
        unsigned char c = (unsigned char)child->tail[i];
        if (c == '\n') {
            printf("\n    ");
        } else {
            putchar(c < ' ' && c != '\t' ? '?' : c);
        }
    }
}

/* The plug-in may exist only as long as this process, so the user could not run
 * addr2line later. */
static void print_frames(const struct crash *crash)
{
    char offsets[CRASH_FRAMES_MAX][24];
    char *words[3 + CRASH_FRAMES_MAX + 1] = {
        "addr2line", "-Cfpse",
        (char *)(crash->in_service ? cluster.service_path : cluster.raft_path)};
    for (unsigned i = 0; i < crash->count && i < CRASH_FRAMES_MAX; i++) {
        snprintf(offsets[i], sizeof(offsets[i]), "%#zx", crash->offsets[i]);
        words[3 + i] = offsets[i];
    }
    printf("It was in these functions, the innermost first:\n");
    fflush(stdout);
    pid_t pid;
    if (posix_spawnp(&pid, words[0], NULL, NULL, words, environ) != 0 ||
        waitpid(pid, NULL, 0) != pid) {
        printf("To see them, install binutils, which has addr2line.\n");
    }
}

void console_ended(int index, int status)
{
    hide_table(false);
    if (index == cluster.count) {
        printf("The front, which runs the clerks,");
    } else {
        printf("Server %d", index);
    }
    if (WIFSIGNALED(status)) {
        printf(" died of signal %d (%s).", WTERMSIG(status),
               strsignal(WTERMSIG(status)));
    } else {
        printf(" stopped with status %d.", WEXITSTATUS(status));
    }
    if (children[index].tail_bytes > 0) {
        print_tail(&children[index]);
    }
    putchar('\n');
    if (cluster.gauges[index].crash.count > 0) {
        print_frames(&cluster.gauges[index].crash);
    }
}

/* A file of the folder, as one word for a shell. */
static void print_path(const char *name)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyz0123456789"
                                "ABCDEFGHIJKLMNOPQRSTUVWXYZ/._-+";
    const char *quote = cluster.dir[strspn(cluster.dir, plain)] ? "'" : "";
    fputs(quote, stdout);
    for (const char *at = cluster.dir; *at != '\0'; at++) {
        printf(*at == '\'' ? "'\\''" : "%c", *at);
    }
    printf("/%s%s", name, quote);
}

void console_begin(void)
{
    console.is_typed = isatty(STDIN_FILENO);
    console.sampled_ms = now_ms();
    console.doubt_ms = now_ms() + FIRST_LEADER_S * INT64_C(1000);
    printf("The cluster is running. Connect to it from another terminal:\n\n"
           "REDISCLI_AUTH=$(cat ");
    print_path("secret");
    printf(") redis-cli -h 127.0.0.1 -p %d\n\n", cluster.ports[cluster.count]);
    if (console.is_typed) {
        fputs(help, stdout);
    }
    if (!is_live()) {
        print_table("\n");
    }
}

void console_end(const char *check)
{
    hide_table(false);
    printf("The cluster has stopped. Its data stays in %s.\n", cluster.dir);
    if (check[0] != '\0') {
        printf("To check what the clients saw: %s\n", check);
    }
}

/* ---- Commands ------------------------------------------------------------*/

static void signal_server(int server, int number)
{
    if (children[server].pid == 0) {
        printf("Server %d is down; \"restart %d\" starts it.\n", server,
               server);
    } else if (kill(children[server].pid, number) != 0) {
        give_up("cannot signal server %d: %s", server, strerror(errno));
    } else {
        children[server].paused = number == SIGSTOP;
    }
}

static void pause_server(int server)
{
    signal_server(server, SIGSTOP);
}

static void resume_server(int server)
{
    signal_server(server, SIGCONT);
}

static void restart_server(int server)
{
    child_kill(server);
    folder_warn_of_tear(server);
    child_fork(server);
}

/* The servers of one command share a side, on which no other server is. */
static int newest_side;

static void cut_server(int server)
{
    cluster.gauges[server].side = newest_side;
}

static const struct {
    const char *name;
    void (*act)(int server);
} actions[] = {{"kill", child_kill},
               {"restart", restart_server},
               {"pause", pause_server},
               {"resume", resume_server},
               {"cut", cut_server}};

static char *next_word(char **rest)
{
    return strtok_r(NULL, " ,\t\r", rest);
}

/* A bit for each server that the remaining words name; 0 after a message. */
static unsigned read_servers(const char *verb, char **rest)
{
    LAB_ASSERT(cluster.count > 0);

    unsigned set = 0;
    for (const char *word; (word = next_word(rest));) {
        bool is_leader = strcmp(word, "leader") == 0;
        int server = is_leader ? find_leader() : word[1] ? -1 : word[0] - '0';
        if (strcmp(word, "all") == 0) {
            set = (1U << cluster.count) - 1;
        } else if (server >= 0 && server < cluster.count) {
            set |= 1U << server;
        } else if (is_leader) {
            printf("No server leads at the moment.\n");
            return 0;
        } else {
            set = 0;
            break;
        }
    }
    if (set == 0) {
        printf("\"%s\" takes numbers from 0 to %d, leader or all.\n", verb,
               cluster.count - 1);
    }
    return set;
}

static void act(const char *verb, char **rest)
{
    for (size_t i = 0; i < countof(actions); i++) {
        if (strcmp(verb, actions[i].name) == 0) {
            unsigned set = read_servers(verb, rest);
            newest_side++;
            for (int server = 0; server < cluster.count; server++) {
                if (set >> server & 1) {
                    /* To cut all means to part each from the others. */
                    newest_side += set + 1 == 1U << cluster.count;
                    actions[i].act(server);
                }
            }
            return;
        }
    }
    fputs(help, stdout);
}

static bool obey(char *line)
{
    char *rest;
    hide_table(true);
    if (is_live()) {
        printf("> %s\n", line);
    }
    const char *verb = strtok_r(line, " \t\r", &rest);
    if (verb && strcmp(verb, "quit") == 0) {
        return false;
    }
    if (verb && strcmp(verb, "heal") == 0) {
        for (int i = 0; i < cluster.count; i++) {
            cluster.gauges[i].side = 0;
        }
    } else if (verb && strcmp(verb, "status") == 0) {
        print_table("\n");
    } else if (verb) {
        act(verb, &rest);
    }
    return true;
}

/* Only a terminal's end of input means "quit"; a script's is often /dev/null.
 */
bool console_read(void)
{
    char input[256];
    ssize_t size = read(STDIN_FILENO, input, sizeof(input));
    if (size < 0 && (errno == EAGAIN || errno == EINTR || !console_listens())) {
        return true;
    }
    if (size <= 0 && console.is_typed) {
        return false;
    }
    if (size <= 0) {
        console.input_ended = true;
        input[0] = '\n';
        size = 1;
    }
    for (ssize_t i = 0; i < size; i++) {
        if (input[i] == '\n') {
            console.line[console.line_bytes] = '\0';
            console.line_bytes = 0;
            if (!obey(console.line)) {
                return false;
            }
        } else if (console.line_bytes + 1 < sizeof(console.line)) {
            console.line[console.line_bytes++] = input[i];
        }
    }
    return true;
}
