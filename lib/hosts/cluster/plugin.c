/* plugin.c - loads a solution, prints its lab_log(), and notes its crashes.
 * Layer: hosts/cluster. */
#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <signal.h>
#include <stdarg.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "base/random.h"
#include "hosts/cluster/cluster.h"

uint64_t fresh_number(void)
{
    uint64_t number;
    if (getrandom(&number, sizeof(number), 0) != sizeof(number)) {
        give_up("cannot get random numbers: %s", strerror(errno));
    }
    return number;
}

/* As in the simulator, a seed is mixed with a key of the server. Otherwise
 * srand(time(NULL)) would give all servers the same timeouts. */
static uint64_t seed_key;

void srandom(unsigned seed)
{
    static int32_t state[32]; /* as large as libc's own */
    initstate((unsigned)random_key(seed_key, seed), (char *)state,
              sizeof(state));
}

void srand(unsigned seed)
{
    srandom(seed);
}

void srand48(long seed)
{
    uint64_t mixed = random_key(seed_key, (uint64_t)seed);
    unsigned short state[3];
    memcpy(state, &mixed, sizeof(state));
    seed48(state);
}

/* Leave the frames for the launcher. The process is about to die, so it may use
 * what is not safe in a signal handler. */
static void note_crash(int number)
{
    enum { FRAMES = 24 };
    static atomic_bool has_crashed;
    struct crash *crash = &cluster.gauges[cluster.me].crash;
    void *frames[FRAMES];
    while (atomic_exchange(&has_crashed, true)) {
        pause(); /* several clerks often make the same mistake at once */
    }
    alarm(2); /* if the crash has left a lock of libc held */
    int count = backtrace(frames, FRAMES);
    for (int i = 0; i < count && crash->count < CRASH_FRAMES_MAX; i++) {
        Dl_info info;
        if (dladdr(frames[i], &info) == 0) {
            continue;
        }
        if (crash->count == 0) {
            crash->in_service =
                strcmp(info.dli_fname, cluster.service_path) == 0;
        }
        if (strcmp(info.dli_fname, crash->in_service
                                       ? cluster.service_path
                                       : cluster.raft_path) == 0) {
            /* All but the faulting frame hold the address after a call. */
            crash->offsets[crash->count++] =
                (char *)frames[i] - (char *)info.dli_fbase - (i > 2);
        }
    }
    signal(number, SIG_DFL);
    raise(number);
}

static void watch_crashes(void)
{
    static const int fatal[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
    struct sigaction action = {.sa_handler = note_crash};
    backtrace(&(void *){NULL}, 1); /* the first call loads the unwinder */
    for (size_t i = 0; i < countof(fatal); i++) {
        sigaction(fatal[i], &action, NULL);
    }
}

/* RTLD_LOCAL, because a Raft and a service may use the same names. */
void *plugin_load(const char *path)
{
    seed_key = fresh_number();
    srandom(0);
    srand48(0);
    /* Only large atomic objects need it; if so, the next call will say that. */
    (void)dlopen("libatomic.so.1", RTLD_NOW | RTLD_GLOBAL);
    watch_crashes();
    void *plugin = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    if (!plugin) {
        give_up("cannot load the solution: %s", dlerror());
    }
    size_t tls_module; /* 0 without thread-local variables */
    if (dlinfo(plugin, RTLD_DI_TLS_MODID, &tls_module) != 0 ||
        tls_module != 0) {
        threads_stop_reuse();
    }
    return plugin;
}

void *plugin_symbol(void *plugin, const char *name)
{
    void *symbol = dlsym(plugin, name);
    if (!symbol) {
        give_up("the solution does not define %s", name);
    }
    return symbol;
}

static bool is_selected(const char *topic)
{
    for (const char *at = cluster.topics; *at != '\0';) {
        size_t size = strcspn(at, ",");
        if ((size == 3 && memcmp(at, "all", 3) == 0) ||
            (size == strlen(topic) && memcmp(at, topic, size) == 0)) {
            return true;
        }
        at += size + (at[size] == ',');
    }
    return false;
}

void lab_log(const char *topic, const char *format, ...)
{
    if (!is_selected(topic)) {
        return;
    }
    int former_errno = errno;
    char text[2048];
    struct timespec now;
    struct tm local;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    clock_gettime(CLOCK_REALTIME, &now);
    localtime_r(&now.tv_sec, &local);
    printf("%02d:%02d:%02d.%06ld %s: %s\n", local.tm_hour, local.tm_min,
           local.tm_sec, now.tv_nsec / 1000, topic, text);
    errno = former_errno;
}
