/* cmd_cluster.c - raftlab cluster: a key/value solution as real processes.
 * Layer: tester/cli. It finds the plug-ins, and becomes hosts/cluster/main.c.
 */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/cluster/harness/roles.h"
#include "tester/run/setup/implementation.h"
#include "tester/util/first_build.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

/* It lies beside this program, or with a handout's libraries. NULL: one line
 * was printed. */
static char *find_host(const char *folder)
{
    struct utsname system;
    char *path = text_of("%s/cluster-host", folder);
    if (access(path, F_OK) != 0 && uname(&system) == 0) {
        free(path);
        path = text_of("%s/lib/%s/cluster-host", folder, system.machine);
    }
    /* Some archive tools drop the permission. */
    if (access(path, X_OK) != 0 && chmod(path, 0755) != 0) {
        complain("cluster needs the program cluster-host, which is not in %s; "
                 "make builds it, and a handout has it with the lab kvraft",
                 folder);
        free(path);
        return NULL;
    }
    return path;
}

/* Return a name under which every restart of a server finds the same code, even
 * if the file is removed or built again. NULL: one line was printed. */
static char *pin(const char *path, const char *what)
{
    int fd = open(path, O_RDONLY);
    if (fd < 0) {
        complain("cannot open %s, %s: %s; name a solution that has one with "
                 "--impl",
                 what, path, strerror(errno));
        return NULL;
    }
    return text_of("/proc/%d/fd/%d", (int)getpid(), fd);
}

static char *pin_reference(const char *folder, const char *name,
                           const char *what)
{
    OWNED char *path = text_of("%s/%s.so", folder, name);
    return pin(path, what);
}

/* Set those of the two that --impl has. False: one line was printed. */
static bool pin_solution(const struct options *options, char **raft,
                         char **service, struct code_ran *code)
{
    struct implementation impl;
    char *pinned = NULL;
    if (!implementation_open(options, &impl)) {
        return false;
    }
    if (impl.service && !(impl.roles & ROLE_KV)) {
        complain("%s solves another lab; cluster runs a Raft, or a service "
                 "that defines kv_make() as in kvraft/kvraft.h",
                 options->impl);
    } else if (sim_plugin_instrumented(impl.service ? impl.service
                                                    : impl.raft)) {
        complain("%s is built for --race, which only the simulator runs; name "
                 "the plain build",
                 options->impl);
    } else if ((pinned = pin(impl.path, "the solution"))) {
        *code = impl.code;
        *raft = impl.roles & ROLE_RAFT ? lab_xstrdup(pinned) : NULL;
        *service = impl.service ? lab_xstrdup(pinned) : NULL;
    }
    implementation_close(&impl);
    free(pinned);
    return *raft || *service;
}

static void execute(const struct options *options, const char *host,
                    const char *raft, const char *service,
                    const char *code_lines)
{
    /* The printed command must work in any other folder, too. */
    const char *given = options->cluster.dir;
    OWNED char *here = given[0] == '/' ? NULL : getcwd(NULL, 0);
    OWNED char *dir = here ? text_of("%s/%s", here, given) : lab_xstrdup(given);
    char servers[16];
    snprintf(servers, sizeof(servers), "%d", options->cluster.servers);
    /* Solutions start a thread for each call, and glibc would keep only five
     * stacks for reuse. Without this setting they are merely slower. */
    (void)setenv("GLIBC_TUNABLES", "glibc.pthread.stack_cache_size=1073741824",
                 0);
    const char *history = options->cluster.history;
    OWNED char *program = text_for_shell(options->program),
               *file = text_for_shell(history ? history : "");
    OWNED char *check =
        history ? text_of("%s lincheck %s", program, file) : lab_xstrdup("");
    fflush(stdout);
    execl(host, host, RAFTLAB_VERSION, raft, service, dir, servers,
          history ? history : "",
          options->log_topics ? options->log_topics : "", check, code_lines,
          (char *)NULL);
    complain("cannot run %s: %s", host, strerror(errno));
}

static int cmd_cluster(const struct options *options)
{
    if (options->name_count > 0 || !options->cluster.dir) {
        complain("cluster needs a folder for its data and takes only options, "
                 "as in: raftlab cluster --dir data --impl kvraft.c");
        return STATUS_USAGE;
    }
    const char *lab = options->grade.lab;
    if (lab && strcmp(lab, "kvraft") != 0 && strcmp(lab, "raft") != 0) {
        complain("--lab %s: cluster runs only the labs kvraft and raft", lab);
        return STATUS_USAGE;
    }
    first_build_finish();
    OWNED char *folder = program_directory(), *host = find_host(folder);
    OWNED char *raft = NULL, *service = NULL;
    struct code_ran code = {.name = ""};
    if (host &&
        (!options->impl || pin_solution(options, &raft, &service, &code)) &&
        (raft ||
         (raft = pin_reference(folder, "raft", "the reference Raft"))) &&
        (service || (service = pin_reference(folder, "kvraft",
                                             "the reference service")))) {
        code_ran_add_roles(&code, ROLE_KV | ROLE_RAFT);
        OWNED char *lines = code_ran_lines(options, &code);
        execute(options, host, raft, service, lines);
    }
    return STATUS_USAGE;
}

/* As hosts/cluster/history.c writes it. */
static const struct file_kind history_kind = {"a cluster's history",
                                              .begins = "{\"process\": *"};

static const struct option_row option_rows[] = OPT_LIST(
    OPT_TEXT("--dir", "DIR", cluster.dir,
             "the folder for the servers' data; it is created if it is new"),
    OPT_ALSO(impl_option),
    OPT_TEXT("--lab", "LAB", grade.lab,
             "kvraft or raft, if --impl is a folder with several labs"),
    OPT_NUMBER("--servers", "N", cluster.servers, 1, 8,
               "the number of servers (default: as before in DIR, or 3)"),
    OPT_WRITES_FILE("--history", "FILE", cluster.history, history_kind,
                    "record the clients' operations for 'raftlab lincheck'"),
    OPT_TEXT("--log", "TOPICS", log_topics,
             "write these topics of lab_log(), or all, to the logs in DIR"));

const struct command command_cluster = {
    .summary = "run a key/value service as real servers, for redis-cli",
    .usage = "cluster --dir DIR [OPTIONS]",
    .about =
        "Starts each server as a process, with TCP on 127.0.0.1 and a journal "
        "on disk, and prints a redis-cli command that connects to them "
        "(docs/cluster.md). Type commands to kill, restart, pause or cut off "
        "servers; Ctrl-C stops them all. The reference stands in for the Raft "
        "or the service if --impl lacks it. There is no sandbox, so run only "
        "code that you trust.\n\n"
        "Examples:\n"
        "  raftlab cluster --dir data\n"
        "  raftlab cluster --dir mine --impl kvraft.c --history history.json",
    .options = option_rows,
    .subject = SUBJECT_NONE,
    .run = cmd_cluster,
};
