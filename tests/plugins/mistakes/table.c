/* table.c - small mistakes and correct idioms, in C that is also C++.
 * Layer: tests; for tests/e2e/mistakes.sh.
 *
 * CASE(name, verdict) begins one, and a comment with "!" marks the line that
 * the report must name. OURS() is a case that no sanitizer can report. With
 * -DALONE this is a program for the real sanitizers, which runs the case that
 * its argument names. Otherwise it wraps a Raft, and a thread of server 0 runs
 * the case whose name has replaced the question marks in the plug-in.
 * lint: file-length it is one table */
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#ifdef __cplusplus
#include <vector>
#endif

#include "raftapi/lab_helpers.h"
#include "raftapi/raftapi.h"

/* NOLINTBEGIN(bugprone-*,clang-analyzer-*): the mistakes are the point */

RECORD(item, U64(term) BYTES(command));
RECORD(items, U64(term) TEXT(note) LIST(item, log));

struct row {
    const char *name;
    void (*run)(void);
};
extern const struct row __start_rows[], __stop_rows[];

#define APART static __attribute__((noinline))
#define CASE(name, verdict)                                                    \
    APART void name(void);                                                     \
    static const struct row row_##name                                         \
        __attribute__((used, section("rows"), aligned(8))) = {#name, name};    \
    APART void name(void)
#define OURS CASE

/* A compiler can neither warn of these values nor drop their uses. */
static volatile int three = 3, forty = 40;
static __thread volatile long sink;
static __thread const void *volatile kept;

static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t other_mu = PTHREAD_MUTEX_INITIALIZER;

#define NEW(type, count) ((type *)(kept = calloc(count, sizeof(type))))

APART struct item *new_log(void)
{
    struct item *log = NEW(struct item, 3);
    for (int i = 0; i < 3; i++) {
        log[i].term = 1;
        log[i].command = bytes_copy(bytes_of_text("command"));
    }
    return log;
}

APART char *unterminated(void)
{
    char *text = NEW(char, 3);
    memcpy(text, "123", 3);
    return text;
}

APART struct bytes freed_bytes(void)
{
    struct bytes bytes = bytes_copy(bytes_of_text("a command")), stale = bytes;
    bytes_free(&bytes);
    return stale;
}

static void both(void *(*a)(void *), void *(*b)(void *), void *argument)
{
    pthread_t x, y;
    pthread_create(&x, NULL, a, argument);
    pthread_create(&y, NULL, b, argument);
    pthread_join(x, NULL);
    pthread_join(y, NULL);
}

/* The other side of each race: it holds the lock, as it should. */
static void *change(void *argument)
{
    struct item *log = (struct item *)argument;
    pthread_mutex_lock(&mu);
    log->term++;
    log->command.data[0]++;
    log->command.size = 6;
    pthread_mutex_unlock(&mu);
    return NULL;
}

#define RACE(name, verdict)                                                    \
    APART void name##_side(struct item *log);                                  \
    static void *name##_thread(void *log)                                      \
    {                                                                          \
        name##_side((struct item *)log);                                       \
        return NULL;                                                           \
    }                                                                          \
    CASE(name, verdict)                                                        \
    {                                                                          \
        both(change, name##_thread, new_log());                                \
    }                                                                          \
    APART void name##_side(struct item *log)

/* ---- The heap ------------------------------------------------------------*/

CASE(heap_past_end, E705)
{
    sink = (long)new_log()[three].term; /* ! */
}

CASE(heap_before_start, E705)
{
    sink = (long)new_log()[2 - three].command.size; /* ! */
}

CASE(size_of_pointer, E705)
{
    struct item *item = (struct item *)(kept = malloc(sizeof(void *)));
    item->command.size = 1; /* ! */
}

CASE(pointer_after_realloc, E702)
{
    struct item *log = new_log();
    kept = realloc(log, 1000 * sizeof(*log));
    sink = (long)log->term; /* ! */
}

CASE(element_after_growth, E702)
{
#ifdef __cplusplus
    std::vector<long> terms(3);
    kept = terms.data();
    terms.resize((size_t)forty);
#else
    free(NEW(long, 3));
#endif
    sink = *(const long *)kept; /* ! */
}

CASE(freed_twice, E701)
{
    struct bytes stale = freed_bytes();
    bytes_free(&stale); /* ! */
}

CASE(null_pointer, E902)
{
    const struct item *none = (const struct item *)(uintptr_t)(three - 3);
    sink = (long)none->term; /* ! */
}

/* ---- Structs by value ----------------------------------------------------*/

struct pair {
    int term, index;
};

/* They are exported, so no optimizer can change how they are called. */
#define CALLEE LAB_EXTERN __attribute__((noinline, weak))

CALLEE long term_of(struct item item)
{
    return (long)item.term;
}

CALLEE long size_of(struct bytes bytes)
{
    return (long)bytes.size;
}

CALLEE long index_of(struct pair pair)
{
    return pair.index;
}

CALLEE struct item new_item(void)
{
    struct item item = {2, bytes_copy(bytes_of_text("command"))};
    return item;
}

CASE(large_value_past_end, E705)
{
    sink = term_of(new_log()[three]); /* ! */
}

CASE(small_value_past_end, E705)
{
    sink = index_of(NEW(struct pair, 3)[three]); /* ! */
}

RACE(race_on_value, E805)
{
    sink = size_of(log->command); /* ! */
}

RACE(race_on_small_value, E805)
{
    sink = index_of(*(struct pair *)(void *)log); /* ! */
}

RACE(race_on_result, E805)
{
    log[0] = new_item(); /* ! */
}

static struct item latest;

static void *change_latest(void *unused)
{
    latest.term++;
    return unused;
}

static void *pass_latest(void *unused)
{
    sink = term_of(latest); /* race_on_global_value ! */
    return unused;
}

OURS(race_on_global_value, E805)
{
    both(change_latest, pass_latest, NULL);
}

static void *read_latest(void *unused)
{
    sink = (long)latest.term; /* race_on_global ! */
    return unused;
}

CASE(race_on_global, E805)
{
    both(change_latest, read_latest, NULL);
}

/* A copy of this struct would free the block twice. Compilers make none for a
 * local variable that is returned, and working programs rely on that. */
struct owner {
    long *block;
#ifdef __cplusplus
    ~owner()
    {
        free(block);
    }
#endif
};

APART struct owner new_owner(void)
{
    struct owner owner;
    owner.block = NEW(long, 1);
    return owner;
}

CASE(returned_owner, pass)
{
    sink = *new_owner().block;
}

/* ---- Our API -------------------------------------------------------------*/

CASE(copy_after_free, E702)
{
    kept = bytes_copy(freed_bytes()).data; /* ! */
}

CASE(compare_after_free, E702)
{
    sink = bytes_equal(freed_bytes(), bytes_of_text("a command")); /* ! */
}

CASE(bytes_too_long, E705)
{
    kept = bytes_copy(bytes_of(unterminated(), 4)).data; /* ! */
}

CASE(text_unterminated, E705)
{
    sink = (long)bytes_of_text(unterminated()).size; /* ! */
}

CASE(unpack_after_free, E702)
{
    struct item item = {0, {NULL, 0}};
    sink = UNPACK(item, freed_bytes(), &item); /* ! */
}

CASE(push_past_end, E705)
{
    struct items all = {0, NULL, NULL, 0};
    LIST_PUSH(item, all.log, &new_log()[three]); /* ! */
}

RACE(race_in_copy, E805)
{
    kept = bytes_copy(log->command).data; /* ! */
}

RACE(race_on_our_result, E805)
{
    log->command = bytes_of_text("x"); /* ! */
}

RACE(race_in_pack, E805)
{
    struct items all = {0, NULL, log, 3};
    kept = PACK(items, &all).data; /* ! */
}

RACE(race_in_push, E805)
{
    struct items all = {0, NULL, NULL, 0};
    LIST_PUSH(item, all.log, log); /* ! */
}

RACE(race_in_free, E805)
{
    usleep(20000);
    free(log); /* ! */
}

RACE(pack_under_lock, pass)
{
    struct items all = {0, NULL, log, 3};
    pthread_mutex_lock(&mu);
    kept = PACK(items, &all).data;
    pthread_mutex_unlock(&mu);
}

RACE(copy_other_entry, pass)
{
    kept = bytes_copy(log[1].command).data;
}

/* ---- Indexes -------------------------------------------------------------*/

struct peers {
    long next[3], match[3], term;
};

static int global_votes[3];
static char global_name[8];

CASE(local_index, E705)
{
    int votes[3] = {0, 0, 0};
    sink = votes[three]; /* ! */
}

CASE(negative_index, E705)
{
    int votes[3] = {0, 0, 0};
    sink = votes[2 - three]; /* ! */
}

CASE(global_index, E705)
{
    global_votes[three] = 1; /* ! */
}

CASE(member_index, E705)
{
    NEW(struct peers, 1)->next[three] = 1; /* ! */
}

CASE(row_index, E705)
{
    static int matrix[3][3];
    matrix[0][three + 1] = 1; /* ! */
    kept = matrix;
}

CASE(global_overflow, E705)
{
    memset(global_name, 'x', 9 + (size_t)three); /* ! */
    kept = global_name;
}

APART int element(const int *array, int index)
{
    return array[index]; /* local_by_pointer global_by_pointer ! */
}

CASE(local_by_pointer, E705)
{
    int votes[3] = {0, 0, 0};
    sink = element(votes, three);
}

CASE(global_by_pointer, E705)
{
    sink = element(global_votes, three);
}

CASE(pointer_to_end, pass)
{
    int votes[3] = {0, 0, 0};
    for (const int *at = votes; at < &votes[three]; at++) {
        sink = *at;
    }
}

CASE(flexible_array, pass)
{
    struct message {
        int size;
        char text[1];
    } *message = (struct message *)NEW(char, 64);
    message->text[forty] = 1;
}

CASE(long_trailing_array, pass)
{
    struct message {
        int size;
        char text[4];
    } *message = (struct message *)NEW(char, 64);
    message->text[forty] = 1; /* ! */
}

/* ---- Locals and threads --------------------------------------------------*/

static pthread_t later;

static void *read_later(void *argument)
{
    usleep(20000);
    sink = *(long *)argument; /* local_after_return ! */
    return NULL;
}

APART void start_with_local(void)
{
    long peer = 1;
    pthread_create(&later, NULL, read_later, &peer);
}

CASE(local_after_return, E706)
{
    start_with_local();
    pthread_join(later, NULL);
}

CASE(local_after_block, E706)
{
    {
        long peer = 1;
        kept = &peer;
    }
    sink = *(const long *)kept; /* ! */
}

CASE(local_until_join, pass)
{
    long peer = 1;
    pthread_create(&later, NULL, read_later, &peer);
    pthread_join(later, NULL);
}

/* Its storage lies below the frame with which the function has begun. */
CASE(shared_alloca, pass)
{
    long *peers = (long *)__builtin_alloca((size_t)forty * sizeof(long));
    peers[0] = 1;
    pthread_create(&later, NULL, read_later, peers);
    pthread_join(later, NULL);
}

static void *spin_on_flag(void *flag)
{
    while (!__atomic_load_n((int *)flag, __ATOMIC_ACQUIRE)) {
        usleep(100);
    }
    return NULL;
}

static void *set_flag(void *flag)
{
    __atomic_store_n((int *)flag, 1, __ATOMIC_RELEASE);
    return NULL;
}

CASE(atomic_flag, pass)
{
    both(spin_on_flag, set_flag, NEW(int, 1));
}

/* ---- libc ----------------------------------------------------------------*/

CASE(overlapping_memcpy, E708)
{
    long *log = NEW(long, 100);
    memcpy(log, log + three, (size_t)forty * sizeof(*log)); /* ! */
}

CASE(overlapping_strcpy, E708)
{
    char *text = strcpy(NEW(char, 16), "put key");
    kept = strcpy(text, text + three); /* ! */
}

CASE(overlapping_memmove, pass)
{
    long *log = NEW(long, 100);
    memmove(log, log + three, (size_t)forty * sizeof(*log));
}

CASE(assigned_to_itself, pass)
{
    struct large {
        long words[100];
    } *large = NEW(struct large, 1);
    large[three - 3] = large[0];
}

CASE(snprintf_unterminated, E705)
{
    char line[64];
    sink = snprintf(line, 64, "%d %5.1f %s", 1, 2.0, unterminated()); /* ! */
}

CASE(printf_unterminated, E705)
{
    printf("%*d %s\n", 2, 1, unterminated()); /* ! */
}

CASE(printf_precision, pass)
{
    char line[64];
    sink = snprintf(line, 64, "%.*s %.3s %Lf %% %s", 3, unterminated(),
                    unterminated(), 1.0L, "end");
}

CASE(strtol_unterminated, E705)
{
    sink = strtol(unterminated(), NULL, 10); /* ! */
}

CASE(atoi_after_free, E702)
{
    sink = atoi((const char *)freed_bytes().data); /* ! */
}

CASE(sscanf_overflow, E705)
{
    sink = sscanf("long", "%s", global_name + 5); /* ! */
}

/* ---- Harmless habits -----------------------------------------------------*/

CASE(signed_overflow, warns_W111)
{
    int hash = 5381;
    for (int i = 0; i < forty; i++) {
        hash = hash * 33 + INT_MAX - i; /* ! */
    }
    sink = hash;
}

/* An error still counts when there is no room for another warning. */
CASE(after_warnings_index, E705)
{
    int votes[3] = {0, 0, 0};
#define WRAP  (sink = INT_MAX - 1 + three)
#define WRAPS WRAP, WRAP, WRAP
    WRAPS, WRAPS, WRAPS;
    sink = votes[three]; /* ! */
}

CASE(wide_shift, warns_W111)
{
    sink = 1 << forty; /* ! */
}

CASE(unsigned_overflow, pass)
{
    sink = (UINT_MAX - 1) * (unsigned)forty + (1U << (28 + three));
}

CASE(misaligned, warns_W111)
{
    sink = *(const long *)(NEW(char, 16) + three); /* ! */
}

APART void lock_both(pthread_mutex_t *outer, pthread_mutex_t *inner)
{
    pthread_mutex_lock(outer);
    pthread_mutex_lock(inner); /* lock_order ! */
    pthread_mutex_unlock(inner);
    pthread_mutex_unlock(outer);
}

CASE(lock_order, warns_E808)
{
    lock_both(&mu, &other_mu);
    lock_both(&other_mu, &mu);
}

CASE(new_mutex_at_old_address, pass)
{
    lock_both(&mu, &other_mu);
    pthread_mutex_destroy(&other_mu);
    pthread_mutex_init(&other_mu, NULL);
    lock_both(&other_mu, &mu);
}

static void do_nothing(void)
{
}

/* glibc has these two functions only in its static part. */
CASE(exit_handlers, pass)
{
    sink = atexit(do_nothing) + at_quick_exit(do_nothing);
}

/* ---- What needs a server -------------------------------------------------*/

static void run_case(const volatile char *name)
{
    for (const struct row *row = __start_rows; row < __stop_rows; row++) {
        size_t i = 0;
        while (row->name[i] != '\0' && row->name[i] == name[i]) {
            i++;
        }
        if (row->name[i] == '\0' && (name[i] == '\0' || name[i] == '?')) {
            row->run();
            return;
        }
    }
    abort();
}

#ifdef ALONE

int main(int count, char **arguments)
{
    run_case(count > 1 ? arguments[1] : "");
}

#else

static struct raft_config server;
static struct bytes first_bytes;

#define OUR_RACE RACE

OUR_RACE(race_in_call, E805)
{
    struct item reply = {0, {NULL, 0}};
    struct record_type *type = &record_item;
    usleep(1000);
    struct labrpc_end *end = server.peers[1];
    (void)labrpc_call(end, "Raft.Any", type, log, type, &reply); /* ! */
}

static void *save_first_bytes(void *unused)
{
    usleep(1000);
    persister_save_state(server.persister, first_bytes); /* race_in_save ! */
    return unused;
}

static void *apply_first_bytes(void *unused)
{
    struct apply_msg message = {false, 1, 1, first_bytes};
    usleep(1000);
    (void)apply_put(server.apply, message); /* race_in_apply ! */
    return unused;
}

OURS(race_in_save, E805)
{
    struct item *log = new_log();
    first_bytes = log->command;
    both(change, save_first_bytes, log);
}

OURS(race_in_apply, E805)
{
    struct item *log = new_log();
    first_bytes = log->command;
    both(change, apply_first_bytes, log);
}

static void *save_nothing(void *unused)
{
    struct bytes none = {NULL, 0};
    persister_save_state(server.persister, none); /* unordered_saves ! */
    return unused;
}

OURS(unordered_saves, warns_W112)
{
    both(save_nothing, save_nothing, NULL);
}

static void *run_chosen(void *unused)
{
    static volatile char chosen[] = "????????????????????????????????";
    run_case(chosen);
    return unused;
}

LAB_EXTERN struct raft *wrapped_make(const struct raft_config *config);

/* The case ends before the Raft begins, so that their saves are ordered. */
struct raft *raft_make(const struct raft_config *config)
{
    pthread_t thread;
    server = *config;
    if (config->me == 0 &&
        pthread_create(&thread, NULL, run_chosen, NULL) == 0) {
        pthread_join(thread, NULL);
    }
    return wrapped_make(config);
}

#endif

/* NOLINTEND(bugprone-*,clang-analyzer-*) */
