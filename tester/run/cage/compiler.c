/* compiler.c - finds the compiler that CC or CXX names, and asks it questions.
 * Layer: tester/run/cage. See compiler.h. */
#include "tester/run/cage/compiler.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/run/cage/compile.h"
#include "tester/util/child.h"
#include "tester/util/text.h"

const char *compiler_named(bool cxx)
{
    const char *name = getenv(cxx ? "CXX" : "CC");
    return name && name[0] != '\0' ? name : cxx ? "c++" : "cc";
}

bool compiler_is_clang(const char *compiler)
{
    return strstr(text_base_name(compiler), "clang") != NULL;
}

/* ---- Programs -----------------------------------------------------------*/

static bool is_program(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 && S_ISREG(about.st_mode) &&
           access(path, X_OK) == 0;
}

static bool is_binary(const char *path)
{
    char magic[SELFMAG];
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }

    bool is = read(fd, magic, SELFMAG) == SELFMAG &&
              memcmp(magic, ELFMAG, SELFMAG) == 0;
    close(fd);
    return is;
}

static char *search_path(void)
{
    const char *path = getenv("PATH");
    return text_of("%s%s/usr/bin:/bin", path ? path : "", path ? ":" : "");
}

char *compiler_find_program(const char *name, bool skips_scripts)
{
    if (strchr(name, '/')) {
        return is_program(name) ? lab_xstrdup(name) : NULL;
    }

    char *folders = search_path(), *rest = folders, *found = NULL;
    for (const char *folder; !found && (folder = strsep(&rest, ":"));) {
        char *path = text_of("%s/%s", folder, name);
        if (folder[0] == '/' && is_program(path) &&
            (!skips_scripts || is_binary(path))) {
            found = path;
        } else {
            free(path);
        }
    }

    free(folders);
    return found;
}

/* ---- Questions ----------------------------------------------------------*/

/* Without a locale, no answer is translated. */
static bool set_environment(const char *const *settings)
{
    OWNED char *path = search_path();
    const char *inherited = getenv("LD_LIBRARY_PATH");
    OWNED char *libraries = lab_xstrdup(inherited ? inherited : "");

    bool is_set = clearenv() == 0 && setenv("PATH", path, 1) == 0 &&
                  setenv("LD_LIBRARY_PATH", libraries, 1) == 0;
    for (; is_set && *settings; settings++) {
        is_set = putenv(lab_xstrdup(*settings)) == 0;
    }

    return is_set;
}

[[noreturn]] static void answer_to(int fd, const char *const *command,
                                   const char *const *settings)
{
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
    char *program = command[0][0] == '/'
                        ? lab_xstrdup(command[0])
                        : text_of("%s/%s", get_current_dir_name(), command[0]);

    /* A linker looks for some libraries in the current folder first. */
    if (dup2(fd, STDOUT_FILENO) >= 0 && dup2(fd, STDERR_FILENO) >= 0 &&
        nothing >= 0 && dup2(nothing, STDIN_FILENO) >= 0 &&
        set_environment(settings) && chdir("/") == 0) {
        alarm(COMPILE_LIMIT_S);
        execv(program, (char *const *)command);
    }
    perror(program);
    _exit(2);
}

bool compiler_ask(const char *const *command, const char *const *settings,
                  char **answer)
{
    int fd;
    pid_t child = child_start_piped(SIGKILL, &fd);
    if (child == 0) {
        answer_to(fd, command, settings);
    }
    if (child < 0) {
        *answer = text_of("cannot start %s: %s\n", command[0], strerror(errno));
        return false;
    }

    char block[8192];
    ssize_t count;
    *answer = lab_xstrdup("");
    while ((count = TEMP_FAILURE_RETRY(read(fd, block, sizeof(block)))) > 0) {
        text_add(answer, "%.*s", (int)count, block);
    }

    close(fd);
    return child_wait(child) == 0;
}

char *compiler_next_word(char **line)
{
    char *word = *line + strspn(*line, " "), *from = word, *to = word;
    if (*word == '\0') {
        return NULL;
    }

    for (bool is_quoted = false; *from && (is_quoted || *from != ' '); from++) {
        if (*from == '"') {
            is_quoted = !is_quoted;
        } else {
            from += from[0] == '\\' && from[1] != '\0';
            *to++ = *from;
        }
    }

    *line = from + (*from != '\0');
    *to = '\0';
    return word;
}

/* ---- The driver ---------------------------------------------------------*/

struct identity {
    struct compiler_version version;
    char *driver;  /* a path on the heap; NULL: it names none */
    char *sysroot; /* likewise */
};

static void identity_free(struct identity *identity)
{
    free(identity->driver);
    free(identity->sysroot);
}

/* Both drivers pass --sysroot on to the compiler proper as -isysroot. */
static char *read_sysroot(char *step)
{
    for (const char *word; (word = compiler_next_word(&step));) {
        if (strcmp(word, "-isysroot") == 0) {
            word = compiler_next_word(&step);
            return word ? lab_xstrdup(word) : nullptr;
        }
    }
    return nullptr;
}

/* A vendor may put its name first, as in "Debian clang version 14.0.6". */
static void read_version(const char *line, const char *family,
                         struct compiler_version *version)
{
    OWNED char *label = text_of("%s version ", family);
    const char *at = strstr(line, label);
    int major = at ? (int)strtol(at + strlen(label), NULL, 10) : 0;
    if (major > 0) {
        version->major = major;
        snprintf(version->name, sizeof(version->name), "%s %d", family, major);
    }
}

/* gcc names itself in a variable, and clang starts itself with -cc1. */
static struct identity identify(const char *program)
{
    static const char variable[] = "COLLECT_GCC=";
    struct identity identity = {.driver = NULL};
    const char *command[] = {program, "-###", "-E", "-xc", "/dev/null", NULL};
    const char *driver = NULL;
    char *answer;
    bool answers = compiler_ask(
        command, (const char *[]){"CCACHE_DISABLE=1", NULL}, &answer);

    for (char *rest = answer, *line; answers && (line = strsep(&rest, "\n"));) {
        read_version(line, "gcc", &identity.version);
        read_version(line, "clang", &identity.version);
        if (text_begins_with(line, variable)) {
            driver = line + strlen(variable);
        } else if (strstr(line, " \"-cc1\" ")) {
            driver = compiler_next_word(&line);
        }
        if (line[0] == ' ' && !identity.sysroot) {
            identity.sysroot = read_sysroot(line);
        }
    }

    identity.driver = driver ? compiler_find_program(driver, true) : NULL;
    free(answer);
    return identity;
}

struct compiler_version compiler_version_of(const char *compiler)
{
    struct identity identity = identify(compiler);
    identity_free(&identity);
    return identity.version;
}

/* As in "ccache gcc -O2", it is the last word before the options. */
static char *find_named(const char *name)
{
    char *whole = compiler_find_program(name, false);
    if (whole) {
        return whole;
    }

    char *words = lab_xstrdup(name), *rest = words;
    const char *last = "", *word;
    while ((word = compiler_next_word(&rest)) != NULL && word[0] != '-') {
        last = word;
    }

    char *found = compiler_find_program(last, false);
    free(words);
    return found;
}

/* This saves a question in the usual case. */
static bool is_plainly_a_driver(const char *real)
{
    const char *name = text_base_name(real);
    return is_binary(real) && (strstr(name, "gcc") || strstr(name, "g++") ||
                               compiler_is_clang(name));
}

/* A wrapper may change PATH, so that the name which its driver gives leads us
 * to another one. A binary that gives no name is left to fail as a compiler. */
static char *driver_behind(const char *program)
{
    struct identity identity = identify(program);
    if (!identity.driver) {
        identity_free(&identity);
        return is_binary(program) ? realpath(program, NULL) : NULL;
    }

    bool is_same = strcmp(compiler_version_of(identity.driver).name,
                          identity.version.name) == 0;
    char *driver = is_same ? realpath(identity.driver, NULL) : NULL;
    identity_free(&identity);
    return driver;
}

char *compiler_find(bool cxx)
{
    OWNED char *program = find_named(compiler_named(cxx));
    char *driver = program ? realpath(program, NULL) : NULL;
    if (driver && !is_plainly_a_driver(driver)) {
        free(driver);
        driver = driver_behind(program);
    }

    return driver;
}

char *compiler_sysroot(bool cxx)
{
    OWNED char *program = find_named(compiler_named(cxx));
    OWNED char *real = program ? realpath(program, nullptr) : nullptr;
    struct identity identity = {};
    if (real && !is_plainly_a_driver(real)) {
        identity = identify(program);
    }

    free(identity.driver);
    return identity.sysroot;
}

struct compiler_version compiler_version(bool cxx)
{
    OWNED char *program = find_named(compiler_named(cxx));
    struct compiler_version version = {0, ""};
    if (program) {
        version = compiler_version_of(program);
    }

    return version;
}

struct compiler_version compiler_version_named(const char *name)
{
    enum { MAJOR_MAX = 999 };
    const struct compiler_version unknown = {0, ""};
    long major = strtol(name + strcspn(name, " "), NULL, 10);
    if (major < 1 || major > MAJOR_MAX) {
        return unknown;
    }

    struct compiler_version version = {.major = (int)major};
    snprintf(version.name, sizeof(version.name), "%s %d",
             compiler_is_clang(name) ? "clang" : "gcc", version.major);
    return strcmp(version.name, name) == 0 ? version : unknown;
}
