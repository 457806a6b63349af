/* process.c - who a server is, where it runs, and the calls that end it.
 * Layer: tests. */
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>

#include "tests/plugins/calls/calls.h"

pid_t __getpid(void);
long __sysconf(int name);
void end_by(int way);
void __assert(const char *fact, const char *file, int line);
void __assert_fail(const char *fact, const char *file, unsigned line,
                   const char *function);
void __assert_perror_fail(int error, const char *file, unsigned line,
                          const char *function);
void __stack_chk_fail(void);

static long processors_when_loaded;
static pid_t process_when_loaded;
__attribute__((constructor)) static void look_around(void)
{
    processors_when_loaded = sysconf(_SC_NPROCESSORS_ONLN);
    process_when_loaded = getpid();
}

static void *note_number(void *number)
{
    *(long *)number = syscall(SYS_gettid);
    return NULL;
}

void call_process(void)
{
    pthread_t thread;
    long other = 0;
    pthread_create(&thread, NULL, note_number, &other);
    pthread_join(thread, NULL);
    CHECK(other > 10000 && other != gettid());
    CHECK(processors_when_loaded == 1 && process_when_loaded == 1000);
    CHECK(getpid() == 1000 && __getpid() == 1000); /* server 0 */
    CHECK(syscall(SYS_gettid) == gettid() && getppid() == 1);
    CHECK(sysconf(_SC_NPROCESSORS_ONLN) == 1);
    CHECK(__sysconf(_SC_NPROCESSORS_CONF) == 1);
    CHECK(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE) == 1L << 30);
    CHECK(get_nprocs() == 1 && get_nprocs_conf() == 1);
}

/* In the order of tests/unit/sim/test_calls.c. */
void end_by(int way)
{
    switch (way) {
    case 0:
        exit(3);
    case 1:
        _exit(3);
    case 2:
        _Exit(3);
    case 3:
        quick_exit(3);
    case 4:
        abort();
    case 5:
        __assert_fail("fact", "file", 3, "function");
        break;
    case 6:
        __assert("fact", "file", 3);
        break;
    case 7:
        __assert_perror_fail(EIO, "file", 3, "function");
        break;
    case 8:
        syscall(SYS_getpid);
        break;
    default:
        __stack_chk_fail();
    }
}
