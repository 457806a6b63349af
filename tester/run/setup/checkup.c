/* checkup.c - compiles and runs a tiny plug-in, for raftlab doctor.
 * Layer: tester/run/setup. See checkup.h. It uses no lab test and no reference
 * solution, because a handout may have neither. */
#include "tester/run/setup/checkup.h"

#include <limits.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/owned.h"
#include "sim/node.h"
#include "sim/plugin.h"
#include "tester/run/cage/plugin_flags.h"
#include "tester/run/process/runner.h"
#include "tester/run/setup/building.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/child.h"
#include "tester/util/clean_text.h"
#include "tester/util/program_path.h"

static const char source[] =
    "#include <pthread.h>\n"
    "#include <stdlib.h>\n"
    "#include <unistd.h>\n"
    "#include \"raftapi/raftapi.h\"\n"
    "enum { THREADS = 500 };\n"
    "static _Atomic int sum;\n"
    "static _Thread_local int own;\n"
    "static void *add(void *p) { sleep(1); sum += ++own; free(p); return 0; }\n"
    "void checkup(void *correct) {\n"
    "    pthread_t t[THREADS];\n"
    "    for (int i = 0; i < THREADS; i++)\n"
    "        pthread_create(&t[i], NULL, add, malloc(100));\n"
    "    for (int i = 0; i < THREADS; i++) pthread_join(t[i], NULL);\n"
    "    *(_Bool *)correct = sum == THREADS;\n"
    "}\n";

static struct {
    char folder[PATH_MAX], source[PATH_MAX + 16], plugin[PATH_MAX + 16];
    char zip[PATH_MAX + 16];
} paths;

/* ---- The steps, each in a process of its own -----------------------------*/

static bool write_source(const char *text)
{
    FILE *file = fopen(paths.source, "we");
    if (!file || fputs(text, file) < 0 || fclose(file) != 0) {
        perror(paths.source);
        return false;
    }
    return true;
}

static bool compile_plainly(const struct options *options)
{
    (void)options;
    if (!write_source(source)) {
        return false;
    }
    execl("/bin/sh", "sh", "-c",
          "exec ${CC:-cc} $1 -isystem \"$2\" -o \"$3\" \"$4\"", "sh",
          plugin_flags(DIALECT_C11), program_root(), paths.plugin, paths.source,
          (char *)NULL);
    perror("/bin/sh");
    return false;
}

/* In the cage, if this machine has one. */
static bool compile_as_a_grade(const struct options *options)
{
    struct options build = {.program = options->program,
                            .names = (const char *[]){paths.source},
                            .name_count = 1,
                            .output_path = paths.plugin,
                            .dialect.value =
                                DIALECT_C11, /* any compiler reads it */
                            .own_code = true,
                            .graded = true,
                            .quiet = true};
    return building_run(&build) == STATUS_PASSED;
}

bool checkup_has_cxx(void)
{
    OWNED char *compiler = compiler_find(true);
    return compiler || getenv("CXX");
}

/* Linking needs the static C++ library, which some systems package apart. */
static bool compile_cxx(const struct options *options)
{
    if (!checkup_has_cxx()) {
        fputs("there is no c++ in PATH\n", stderr);
        return false;
    }
    return write_source("#include <new>\n"
                        "int *checkup() { return new int; }\n") &&
           compile_as_a_grade(options);
}

static bool zip_and_unzip(const struct options *options)
{
    if (!packing_load()) {
        return false;
    }

    struct files files = {.count = 0};
    files_add(&files, "checkup.c", bytes_of_text(source));
    struct bytes zip = packing_write_zip(&files);
    bool is_written = file_replace(paths.zip, zip);
    bytes_free(&zip);
    files_free(&files);
    if (!is_written) {
        return false;
    }

    struct submission submission;
    struct options intake = {.program = options->program,
                             .names = (const char *[]){paths.zip},
                             .name_count = 1,
                             .quiet = true};
    bool is_read = building_read(&intake, &submission);
    submission_free(&submission);
    return is_read;
}

/* The kernel chooses a free port. The sockets end with this process. */
static bool connect_to_self(const struct options *options)
{
    (void)options;
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_addr = {htonl(INADDR_LOOPBACK)}};
    struct sockaddr *name = (struct sockaddr *)&address;
    socklen_t size = sizeof(address);

    int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (server < 0 || bind(server, name, size) != 0 || listen(server, 1) != 0 ||
        getsockname(server, name, &size) != 0) {
        perror("cannot listen on 127.0.0.1");
        return false;
    }

    int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (client < 0 || connect(client, name, size) != 0) {
        perror("cannot connect to 127.0.0.1");
        return false;
    }
    return true;
}

static void call_plugin(void *plugin)
{
    char error[512];
    bool correct = false;
    struct sim_image *image = sim_image_load(plugin, error, sizeof(error));
    if (!image) {
        sim_fail(SIM_FAILED, "%s", error);
    }
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "checkup",
                  (void (*)(void *))sim_image_symbol(image, "checkup"),
                  &correct);
    if (!correct) {
        sim_fail(SIM_FAILED, "its threads computed a wrong result");
    }
}

static void simulate(const struct runner_job *job, struct verdict *verdict,
                     void *)
{
    sim_run(&(struct sim_options){.seed = 1,
                                  .real = job->run.real,
                                  .cannot_return = runner_child_is_quiet},
            call_plugin, job->run.impl, &verdict->run);
    verdict->kind = verdict->run.end == SIM_DONE ? VERDICT_PASS : VERDICT_FAIL;
}

static bool run(const struct options *options)
{
    static const char *const wanted[] = {"checkup", NULL};
    struct runner_options how = {
        .copies = 1, .child = simulate, .unexplained = true};
    struct runner_job job = {.run = {.real = sim_only_real()}};
    char error[512];
    (void)options;
    job.run.impl = sim_plugin_open(paths.plugin, wanted, error, sizeof(error));
    if (!job.run.impl) {
        fputs(error, stderr);
        return false;
    }
    OWNED struct verdict *verdict = runner_run_one(how, &job, NULL);
    if (!verdict) {
        complain("cannot run a process: %s", runs_error(errno));
        return false;
    }
    bool passed = verdict->kind == VERDICT_PASS;
    fprintf(stderr, "%s%s\n", verdict->output,
            verdict->run.what[0] ? verdict->run.what : verdict->what);
    return passed;
}

/* ---- Trying them ---------------------------------------------------------*/

/* Keep the first line, but skip a compiler's list of includes. */
static void read_cause(FILE *output, struct checkup *result)
{
    char line[sizeof(result->why)];
    while (fgets(line, sizeof(line), output)) {
        line[strcspn(line, "\n")] = '\0';
        if (result->why[0] == '\0' ||
            (strstr(line, "error: ") &&
             strstr(result->why, "In file included"))) {
            memcpy(result->why, line, sizeof(line));
        }
    }
    clean_line(result->why, sizeof(result->why));
}

static struct checkup try(bool (*step)(const struct options *),
                          const struct options *options)
{
    struct checkup result = {.is_tried = true};
    int fd;
    pid_t pid = child_start_piped(SIGKILL, &fd);
    if (pid == 0) {
        _exit(dup2(fd, STDOUT_FILENO) < 0 || dup2(fd, STDERR_FILENO) < 0 ||
              !step(options));
    }
    if (pid < 0) {
        snprintf(result.why, sizeof(result.why), "cannot start a process: %s",
                 strerror(errno));
        return result;
    }
    FILE *output = fdopen(fd, "r");
    if (output) {
        read_cause(output, &result);
        fclose(output);
    }
    result.works = child_wait(pid) == 0;
    if (result.why[0] == '\0') {
        snprintf(result.why, sizeof(result.why), "it failed without a message");
    }
    return result;
}

/* False: result says why not. */
static bool make_folder(const char *source_name, struct checkup *result)
{
    const char *temporary = getenv("TMPDIR");
    interrupt_watch(); /* so that Ctrl-C leaves no directory */
    snprintf(paths.folder, sizeof(paths.folder), "%s/raftlab-doctor.XXXXXX",
             temporary && temporary[0] == '/' ? temporary : "/tmp");
    if (!mkdtemp(paths.folder)) {
        result->is_tried = true;
        snprintf(result->why, sizeof(result->why),
                 "cannot make a directory in TMPDIR: %s", strerror(errno));
        return false;
    }
    snprintf(paths.source, sizeof(paths.source), "%s/%s", paths.folder,
             source_name);
    snprintf(paths.plugin, sizeof(paths.plugin), "%s/checkup.so", paths.folder);
    snprintf(paths.zip, sizeof(paths.zip), "%s/checkup.zip", paths.folder);
    return true;
}

static void remove_files(void)
{
    unlink(paths.source);
    unlink(paths.plugin);
    unlink(paths.zip);
    rmdir(paths.folder);
}

void checkup_run(const struct options *options,
                 struct checkup steps[CHECKUP_STEPS])
{
    for (int i = 0; i < CHECKUP_STEPS; i++) {
        steps[i] = (struct checkup){.why = "not tried"};
    }
    if (!make_folder("checkup.c", &steps[CHECKUP_COMPILE])) {
        return;
    }
    steps[CHECKUP_COMPILE] = try(compile_plainly, options);
    if (steps[CHECKUP_COMPILE].works) {
        steps[CHECKUP_RUN] = try(run, options);
        steps[CHECKUP_BUILD] = try(compile_as_a_grade, options);
    }
    steps[CHECKUP_HANDIN] = try(zip_and_unzip, options);
    steps[CHECKUP_PLAY] = try(connect_to_self, options);
    remove_files();
}

struct checkup checkup_cxx(const struct options *options)
{
    struct checkup result = {.works = false};
    if (make_folder("checkup.cpp", &result)) {
        result = try(compile_cxx, options);
        remove_files();
    }
    return result;
}
