/* cmd_doctor.c - raftlab doctor: has this machine what raftlab needs?
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "tester/run/cage/compile.h"
#include "tester/run/cage/compiler.h"
#include "tester/run/cage/survey.h"
#include "tester/run/setup/checkup.h"
#include "tester/util/program_path.h"
#include "tester/util/shell_limits.h"
#include "tester/util/text.h"

enum health {
    GOOD,
    LACKING, /* most of raftlab works without it */
    BAD,
    UNTRIED, /* because of a row that is BAD */
};

/* Print a row; return whether it is good enough. advice: what to do if it is
 * not GOOD. */
static bool row(enum health health, const char *name, const char *what,
                const char *advice)
{
    static const char *const words[] = {"ok", "lacking", "missing", "untried"};
    printf("%-8s %-16s %s\n", words[health], name, what);
    if (health != GOOD && advice) {
        printf("%-8s %-16s %s\n", "", "", advice);
    }
    return health != BAD;
}

/* ---- What everybody needs -----------------------------------------------*/

static bool check_kernel(void)
{
    struct utsname system;
    char text[256];
    uname(&system);
    snprintf(text, sizeof(text), "%s %s, %s", system.sysname, system.release,
             system.machine);
    return row(GOOD, "kernel", text, NULL);
}

/* Is there a program of this name? */
static bool in_path(const char *name)
{
    char path[4096];
    const char *folders = getenv("PATH");
    while (folders && *folders != '\0') {
        size_t length = strcspn(folders, ":");
        snprintf(path, sizeof(path), "%.*s/%s", (int)length, folders, name);
        if (access(path, X_OK) == 0) {
            return true;
        }
        folders += length + (folders[length] == ':');
    }
    return false;
}

/* Outside of a handout or a learner's folder, --std is a way out. */
static bool check_dialect(struct dialect_choice choice)
{
    struct compiler_version compiler = compiler_version(false);
    if (!dialect_is_beyond(choice.value, compiler)) {
        return true;
    }

    char *way_out = dialect_way_out(choice);
    char *what = text_of("%s misreads %s", compiler.name,
                         dialect_standard(choice.value, false)->name);
    char *advice =
        text_of("set CC to %s or later%s",
                dialect_oldest(choice.value, compiler).name, way_out);
    bool good = row(choice.origin == DIALECT_OF_OPTION ? LACKING : BAD,
                    "dialect", what, advice);
    free(advice);
    free(what);
    free(way_out);
    return good;
}

static bool check_compiler(void)
{
    char *root = program_root();
    bool there = has_lab_headers(root);

    /* Unlike raftlab, make does not fall back on /usr/bin. */
    char *driver = getenv("CC") || in_path("cc") ? compiler_find(false) : NULL;
    char *what = driver
                     ? text_of("%s is %s", compiler_named(false), driver)
                     : text_of("there is no %s in PATH", compiler_named(false));
    bool good = row(driver ? GOOD : BAD, "compiler", what,
                    "apt-get install gcc libc6-dev");
    free(what);
    free(driver);

    good &= row(there ? GOOD : BAD, "headers", root,
                "raftapi/raftapi.h is not there: this program was moved away "
                "from its sources");
    free(root);
    return good;
}

static bool check_gdb(void)
{
    bool there = in_path("gdb");
    return row(there ? GOOD : LACKING, "gdb",
               there ? "gdb is in PATH" : "there is no gdb in PATH",
               "'raftlab debug' needs it: apt-get install gdb");
}

static bool check_memory(void)
{
    enum { LEAST_MIB = 1024 }; /* a run may take that much */
    char line[128];
    uint64_t kib = 0;
    FILE *file = fopen("/proc/meminfo", "re");
    while (file && fgets(line, sizeof(line), file) &&
           sscanf(line, "MemAvailable: %" SCNu64, &kib) != 1) {
    }
    if (file) {
        fclose(file);
    }
    snprintf(line, sizeof(line), "%" PRIu64 " MiB are free", kib / 1024);
    return row(kib / 1024 >= LEAST_MIB ? GOOD : LACKING, "memory", line,
               "a run of a Raft that keeps too much may take 1024 MiB: choose "
               "a small -j");
}

/* A number in /proc/sys, or `usual` if the kernel does not show it. */
static long setting(const char *path, long usual)
{
    char line[32];
    FILE *file = fopen(path, "re");
    long value = file && fgets(line, sizeof(line), file)
                     ? strtol(line, NULL, 10)
                     : usual;
    if (file) {
        fclose(file);
    }
    return value;
}

/* Each thread has two mappings and 9 MiB of addresses, of which it uses little.
 * Strict overcommit ignores MAP_NORESERVE and charges all of them. */
static bool check_address_space(void)
{
    enum { STRICT = 2, MAPPINGS = 65530 };
    if (setting("/proc/sys/vm/overcommit_memory", 0) == STRICT) {
        return row(
            BAD, "address-space",
            "strict overcommit charges 9 MiB for each of thousands of threads",
            "as root: sysctl vm.overcommit_memory=0");
    }
    bool enough = setting("/proc/sys/vm/max_map_count", MAPPINGS) >= MAPPINGS;
    return row(enough ? GOOD : LACKING, "address-space",
               enough ? "there is room for 30,000 threads"
                      : "too few mappings for 30,000 threads",
               "as root: sysctl vm.max_map_count=65530");
}

static bool check_limits(const struct options *options)
{
    const char *problem = shell_limits_problem(options->parallel);
    return row(problem ? BAD : GOOD, "limits",
               problem ? problem : "the shell's limits are high enough", NULL);
}

/* ---- The cage -----------------------------------------------------------*/

static const char namespaces[] =
    "in a container: start it with --security-opt seccomp=unconfined; else see "
    "docs/judge.md";

static const struct {
    const char *what, *advice;
} texts[CAGE_PARTS] = {
    [CAGE_SECCOMP] = {"system calls are filtered",
                      "grade only code that you trust; 'raftlab grade' then "
                      "needs --cage=weak"},
    [CAGE_LANDLOCK] = {"files are out of reach",
                       "Linux 5.13 or later has it, if 'landlock' is in "
                       "/sys/kernel/security/lsm"},
    [CAGE_USER_NS] = {"nobody needs to be root for the next four", namespaces},
    [CAGE_PID_NS] = {"no process outlives its run", namespaces},
    [CAGE_NET_NS] = {"there is no network", namespaces},
    [CAGE_IPC_NS] = {"there is no shared memory of others", namespaces},
    [CAGE_MOUNT_NS] = {"file systems are its own", namespaces},
    [CAGE_BUBBLEWRAP] = {"'raftlab build' uses it", NULL},
};

/* What to do about a part that does not stand. */
static const char *cage_advice(enum cage_part_id id)
{
    if (id != CAGE_BUBBLEWRAP) {
        return texts[id].advice;
    }
    if (cage_has(CAGE_LANDLOCK)) {
        return "'raftlab build' uses landlock instead";
    }
    if (!cage_has(CAGE_MOUNT_NS)) {
        return "it needs the namespaces above";
    }
    return access(CAGE_BWRAP, F_OK) != 0 ? "apt-get install bubblewrap"
                                         : "see docs/judge.md";
}

/* Who needs no cage is not advised to loosen a container for one. */
static bool check_cage(const struct options *options)
{
    size_t count;
    bool good = true, is_whole = true;
    const struct cage_part *parts = cage_survey(&count);
    for (size_t i = 0; i < count; i++) {
        enum health health =
            i == CAGE_SECCOMP && !options->weak_cage ? BAD : LACKING;
        good &=
            row(parts[i].stands ? GOOD : health, parts[i].name,
                parts[i].stands ? texts[i].what : parts[i].why,
                options->weak_cage ? NULL : cage_advice((enum cage_part_id)i));
        is_whole &= parts[i].stands;
    }

    if (options->weak_cage && !is_whole) {
        puts("Your own code needs none of these.");
    }
    return good;
}

/* Those of tester/run/cage/calls.def that the code under test may make. */
static void print_calls(void)
{
    enum { WIDTH = 79 };
    static const struct {
        const char *name, *stage;
    } calls[] = {
#define CALL(name, stage, rule) {#name, #stage},
#include "tester/run/cage/calls.def"
#undef CALL
    };
    int column = WIDTH; /* behind what was printed last */
    for (size_t i = 0; i < sizeof(calls) / sizeof(calls[0]); i++) {
        if (strcmp(calls[i].stage, "RUNS") == 0) {
            int length = (int)strlen(calls[i].name) + 1;
            bool full = column + length > WIDTH;
            column = full ? length : column + length;
            printf("%c%s", full ? '\n' : ' ', calls[i].name);
        }
    }
    putchar('\n');
}

/* ---- A real plug-in -----------------------------------------------------*/

static bool check_step(enum checkup_step step, const struct checkup *result)
{
    static const struct {
        const char *name, *works, *advice;
    } rows[CHECKUP_STEPS] = {
        [CHECKUP_COMPILE] = {"compile", "a plug-in compiles", NULL},
        [CHECKUP_RUN] = {"run", "it runs, with 500 threads", NULL},
        [CHECKUP_BUILD] = {"build", "it compiles in the cage, too",
                           "'make play' needs that, and so does every command "
                           "that is given sources"},
        [CHECKUP_HANDIN] = {"handin", "a zip file can be written and read",
                            "'make handin' needs that"},
        [CHECKUP_PLAY] = {"play", "a server can be reached at 127.0.0.1",
                          "'make play' needs that"},
    };
    const char *name = rows[step].name;

    if (!result->is_tried) {
        return row(UNTRIED, name, "it needs what is missing above", NULL);
    }
    if (!result->works) {
        return row(BAD, name, result->why, rows[step].advice);
    }
    if (step == CHECKUP_BUILD && !compile_has_cage()) {
        return row(LACKING, name, "raftlab compiles it too, but in no cage",
                   "only grading other people's sources needs one");
    }
    return row(GOOD, name, rows[step].works, NULL);
}

/* Where even C cannot be built, a failure would say nothing about C++. */
static bool check_cxx(const struct options *options, bool builds_c)
{
    if (!builds_c && checkup_has_cxx()) {
        return row(UNTRIED, "c++", "it needs what is missing above", NULL);
    }

    struct checkup cxx = checkup_cxx(options);
    if (cxx.works) {
        return row(GOOD, "c++", "a plug-in in C++ compiles", NULL);
    }
    return row(options->cxx ? BAD : LACKING, "c++", cxx.why,
               checkup_has_cxx()
                   ? "only solutions in C++ need it; docs/cpp.md lists the "
                     "compilers and libraries that work"
                   : "only solutions in C++ need it: apt-get install g++, or "
                     "dnf install gcc-c++ libstdc++-static");
}

static bool check_plugin(const struct options *options)
{
    struct checkup steps[CHECKUP_STEPS];
    checkup_run(options, steps);

    bool good = true;
    for (int i = 0; i < CHECKUP_STEPS; i++) {
        good &= check_step((enum checkup_step)i, &steps[i]);
    }
    good &= check_cxx(options, steps[CHECKUP_BUILD].works);
    return good;
}

static int cmd_doctor(const struct options *options)
{
    if (options->name_count > 0) {
        complain("doctor takes no names");
        return STATUS_USAGE;
    }
    bool good = check_kernel();
    good &= check_compiler();
    good &= check_dialect(options->dialect);
    good &= check_gdb();
    good &= check_memory();
    good &= check_address_space();
    good &= check_limits(options);
    puts("\nWhat keeps a Raft from your files and processes (docs/judge.md):");
    good &= check_cage(options);
    puts("\nSome runs need more, so their cage lacks something: 'debug' the "
         "namespaces,\n'test --real' the ban on new threads, a raftlab built "
         "with a sanitizer all of\nit.");
    fputs("\nThe code under test may make these system calls, some with "
          "certain arguments\nonly (docs/determinism.md):",
          stdout);
    print_calls();
    puts("\nA trial with a small plug-in:");
    good &= check_plugin(options);
    puts(good ? "\nNothing is missing: you can test your own code here."
              : "\nRepair the rows that say \"missing\" first.");
    return good ? STATUS_PASSED : STATUS_FAILED;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--c++", cxx, "also require a working C++ compiler"),
    OPT_WORD("--cage", "weak", weak_cage,
             "do not require a sandbox, since your own code needs none"));

const struct command command_doctor = {
    .summary = "check this machine's prerequisites",
    .usage = "doctor [OPTIONS]",
    .about =
        "Checks the compiler, gdb, memory, the shell's limits and the sandbox "
        "(docs/judge.md), then compiles and runs a small plug-in, and tries "
        "what 'make handin' and 'make play' need. If something "
        "is missing, it says what to do and exits with status 1.",
    .options = option_rows,
    .output = OUTPUT_WRAPPED,
    .run = cmd_doctor,
};
