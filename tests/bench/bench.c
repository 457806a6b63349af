/* bench.c - make bench: measures, prints a table, writes a flat JSON object.
 * Layer: tests. Usage: bench <bench.json> [part].
 * tools/bench.sh runs it twice: under callgrind with BENCH_DUMPS (bench.h),
 * then with BENCH_COUNTS, the file that the first run wrote. */
#include "tests/bench/bench.h"
#include "tests/support/txn_history.h"

#include <jansson.h>
#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/sim.h"
#include "tests/bench/bench_raftcore.h"

/* Instructions per operation, from an earlier run under callgrind; or NULL. */
static json_t *counts;

/* The unit of every goal for a time, so that goals follow the processor. */
static double calibration_ns;

/* The best of some repetitions: what else the machine does only adds. */
static double best(double (*measure)(void))
{
    double least = measure();
    for (int i = 0; i < bench_fewer(2, 0); i++) {
        double again = measure();
        least = again < least ? again : least;
    }
    return least;
}

/* For "x_ns" and "x_per_s" write "x_instructions". False: the figure is not of
 * one operation. */
static bool instructions_key(const char *key, char *name, size_t size)
{
    const char *end = strstr(key, "_per_s");
    end = end ? end : strstr(key, "_ns");
    snprintf(name, size, "%.*s_instructions", end ? (int)(end - key) : 0, key);
    return end != NULL;
}

/* Return 0 for a unit that is no time. */
static double nanoseconds_in(const char *unit)
{
    return strcmp(unit, "s") == 0    ? 1e9
           : strcmp(unit, "ms") == 0 ? 1e6
           : strcmp(unit, "ns") == 0 ? 1
                                     : 0;
}

static void print_goal(double value, const char *unit, double target)
{
    if (nanoseconds_in(unit) > 0) {
        value *= nanoseconds_in(unit) / calibration_ns;
        printf(" %.3g x calibration,", value);
    }

    bool is_met = target > 0 ? value <= target : value >= -target;
    printf(" at %s %g: %s", target > 0 ? "most" : "least", fabs(target),
           is_met ? "met" : "MISSED");
}

/* target: at most this; below 0: at least as much; 0: none is set. The target
 * of a time is a multiple of calibration_ns. */
static void put(json_t *figures, const char *key, double value,
                const char *unit, double target)
{
    char name[96];
    bool countable = instructions_key(key, name, sizeof(name));
    if (bench_dumps) {
        if (countable) {
            value = strcmp(unit, "ns") == 0 ? value : 1e9 / value;
            json_object_set_new(figures, name, json_real(value));
        }
        return;
    }
    if (isnan(value)) {
        printf("  %-30s not measured: see docs/benchmarks.md\n", key);
        return;
    }
    json_object_set_new(figures, key, json_real(value));
    printf("  %-30s %12.*f %-6s", key, value < 10 ? 3 : 1, value, unit);
    json_t *count = json_object_get(counts, name);
    if (count) {
        json_object_set(figures, name, count);
        printf("%7.0f instr. ", json_real_value(count));
    } else if (target != 0) {
        printf("%15s", "");
    }
    if (target != 0) {
        print_goal(value, unit, target);
    }
    printf("\n");
    fflush(stdout);
}

/* Write, then rename: never half a file. */
static int save(json_t *figures, const char *path)
{
    size_t length = strlen(path);
    char *draft = malloc(length + 5);
    if (!draft) {
        return 1;
    }
    memcpy(draft, path, length);
    memcpy(draft + length, ".new", 5);
    size_t flags = JSON_INDENT(2) | JSON_SORT_KEYS | JSON_REAL_PRECISION(6);
    int err = json_dump_file(figures, draft, flags);
    if (err == 0) {
        err = rename(draft, path);
    }
    if (err != 0) {
        perror(path);
    }
    free(draft);
    return err;
}

/* ---- Parts: each returns how many runs of suites did not pass ------------*/

static int put_raft(json_t *figures)
{
    struct bench_suite suite = bench_suite();
    put(figures, "raft.suite_wall_s", suite.wall_s, "s", 125e6);
    put(figures, "raft.suite_cpu_s", suite.cpu_s, "s", 30e6);
    put(figures, "raft.suite_virtual_s", suite.virtual_s, "s", 0);
    put(figures, "raft.seeds_per_min", suite.seeds_per_min, "1/min", 0);
    put(figures, "raft.suite_pct_ratio", suite.pct_ratio, "x", 0);
    put(figures, "raft.suite_trace_ratio", suite.trace_ratio, "x", 2);
    return suite.failed;
}

static int put_sim(json_t *figures)
{
    put(figures, "labrpc.rpc_ns", best(bench_rpc), "ns", 150);
    put(figures, "labrpc.append5_ns", best(bench_append5), "ns", 0);
    put(figures, "sim.switch_ns", best(bench_switch), "ns", 3.75);
    put(figures, "sim.step_ns", best(bench_step), "ns", 12.5);
    put(figures, "sim.mutex_ns", best(bench_lock), "ns", 7.5);
    put(figures, "sim.sleep_wake_ns", best(bench_sleep), "ns", 10);
    return 0;
}

static int put_sim_memory(json_t *figures)
{
    struct bench_memory memory = bench_large_cluster();
    put(figures, "sim.cluster_101_mib", memory.peak_mib, "MiB", 0);
    put(figures, "sim.server_mib", memory.server_mib, "MiB", 0.15);
    return 0;
}

static int put_sim_scale(json_t *figures)
{
    put(figures, "sim.event_cost_101_over_3", bench_event_cost_ratio(101), "x",
        1.2);
    put(figures, "sim.event_cost_301_over_3", bench_event_cost_ratio(301), "x",
        1.5);
    put(figures, "sim.threads_30000_s", bench_many_threads_s(), "s", 0);
    put(figures, "sim.crash_growth_kib", bench_crash_growth(), "KiB", 256);
    return 0;
}

/* The policies of a grade; stall-long schedules as stall does. */
static int put_crowd(json_t *figures)
{
    static const struct {
        const char *name;
        enum sim_policy policy;
    } policies[] = {{"random", SIM_RANDOM},
                    {"stall", SIM_STALL},
                    {"pct", SIM_PCT},
                    {"pos", SIM_POS}};

    for (int calls = 1; calls >= 0; calls--) {
        for (size_t i = 0; i < sizeof(policies) / sizeof(policies[0]); i++) {
            char key[64];
            snprintf(key, sizeof(key), "crowd.%s_%s_ratio",
                     calls ? "calls" : "sleeps", policies[i].name);
            put(figures, key, bench_crowd_ratio(policies[i].policy, calls), "x",
                3);
        }
    }
    return 0;
}

static int put_kv(json_t *figures)
{
    struct bench_kv kv = bench_kv();
    put(figures, "kv.suite_wall_s", kv.wall_s, "s", 2e9);
    put(figures, "kv.suite_cpu_s", kv.cpu_s, "s", 350e6);
    put(figures, "kv.suite_peak_mib", kv.peak_mib, "MiB", 200);
    put(figures, "kv.ops_per_virtual_s", kv.ops / kv.virtual_s, "1/s", 0);
    put(figures, "kv.ops_per_wall_s", kv.ops / kv.wall_s, "1/s", 0);
    return kv.failed;
}

static int put_lincheck_operation(json_t *figures)
{
    enum { OPS = 100000 };
    put(figures, "lincheck.op_c20_ns", bench_made_ms(OPS, 20) * 1e6 / OPS, "ns",
        0);
    return 0;
}

static int put_elle(json_t *figures)
{
    static const struct txn_history shapes[] = {
        {10000, 50, .overwrites = false},
        {100000, 50, .overwrites = false},
        {1000000, 50, .overwrites = false},
        {100000, 50, .overwrites = true},
    };
    int failed = 0;
    for (size_t i = 0; i < 2 * sizeof(shapes) / sizeof(shapes[0]); i++) {
        struct txn_history shape = shapes[i / 2];
        char name[64];
        shape.is_wrong = i % 2;
        snprintf(name, sizeof(name), "elle.%s%d_%s_s",
                 shape.overwrites ? "register" : "append", shape.transactions,
                 shape.is_wrong ? "bad" : "ok");
        double seconds = bench_transactions_s(&shape);
        put(figures, name, seconds, "s",
            shape.transactions == 100000 ? 2.5e9 : 0);
        failed += isnan(seconds) != 0;
    }
    return failed;
}

static int put_lincheck(json_t *figures)
{
    put(figures, "lincheck.etcd_logs_cpu_ms", best(bench_etcd_logs_ms), "ms",
        0);
    put(figures, "lincheck.etcd_slowest_ms", best(bench_etcd_slowest_ms), "ms",
        0);
    put(figures, "lincheck.c50_ok_ms", best(bench_c50_ok_ms), "ms", 0);
    put(figures, "lincheck.c10_ok_ms", best(bench_c10_ok_ms), "ms", 0);
    put(figures, "lincheck.c50_bad_ms", best(bench_c50_bad_ms), "ms", 7.5e6);
    put(figures, "lincheck.c10_bad_ms", best(bench_c10_bad_ms), "ms", 0);
    put(figures, "lincheck.hidden_c20_ms", bench_hidden_ms(), "ms", 0);
    put(figures, "lincheck.c10_whole_ms", best(bench_c10_ok_whole_ms), "ms", 0);
    for (size_t ops = 1000; ops <= 1000000; ops *= 10) {
        for (int clients = 5; clients <= 50; clients *= 10) {
            char name[40];
            snprintf(name, sizeof(name), "lincheck.ops%zu_c%d_ms", ops,
                     clients);
            put(figures, name, bench_made_ms(ops, clients), "ms", 0);
        }
    }
    put(figures, "lincheck.ops1000000_c20_ms", bench_made_ms(1000000, 20), "ms",
        1.25e9);
    double mib;
    put(figures, "lincheck.busy100000_c16_ms", bench_busy_ms(100000, 16, &mib),
        "ms", 125e6);
    put(figures, "lincheck.busy1000000_c16_ms",
        bench_busy_ms(1000000, 16, &mib), "ms", 1.25e9);
    put(figures, "lincheck.busy1000000_c16_mib", mib, "MiB", 0);
    put(figures, "lincheck.wrong_c20_ms", bench_wrong_ms(100000, 20, &mib),
        "ms", 2.5e9);
    put(figures, "lincheck.wrong_c20_mib", mib, "MiB", 300);
    put(figures, "lincheck.wrong_c24_ms", bench_wrong_ms(100000, 24, &mib),
        "ms", 0);
    return 0;
}

static int put_raftcore(json_t *figures)
{
    bench_raftcore(figures, put);
    return 0;
}

static int put_traft(json_t *figures)
{
    struct bench_pair pair = bench_traft();
    put(figures, "traft.n3_16b_batch1_per_s", pair.traft, "1/s", 0);
    put(figures, "traft.speed_over_raftcore", pair.traft / pair.raftcore, "x",
        -0.5);
    return 0;
}

static int put_traft_scale(json_t *figures)
{
    put(figures, "traft.follower_cost_15_over_3", bench_traft_growth(), "x", 1);
    return 0;
}

static const struct {
    const char *name;
    int (*put_all)(json_t *figures);
    bool counted; /* it times single operations, within this process */
} parts[] = {
    /* First: after a run in this process, its children would inherit stacks and
     * heaps, and would not be reused. */
    {"sim", put_sim_memory, false},
    {"raft", put_raft, false},
    {"kv", put_kv, false},
    {"sim", put_sim, true},
    {"sim", put_sim_scale, false},
    {"crowd", put_crowd, false},
    {"lincheck", put_lincheck_operation, true},
    {"lincheck", put_lincheck, false},
    {"elle", put_elle, false},
    {"raftcore", put_raftcore, true},
    {"traft", put_traft, true},
    {"traft", put_traft_scale, false},
};
enum { PARTS = sizeof(parts) / sizeof(parts[0]) };

int main(int argc, char **argv)
{
    int failed = 0, done = 0;
    json_object_seed(1);
    const char *counted = getenv("BENCH_COUNTS");
    counts = counted ? json_load_file(counted, 0, NULL) : NULL;
    bench_dumps = getenv("BENCH_DUMPS");
    calibration_ns = best(bench_calibration);

    json_t *figures = json_object();
    for (int i = 0; i < PARTS && argc >= 2; i++) {
        if (argc == 2 || strcmp(argv[2], parts[i].name) == 0) {
            if (parts[i].counted || !bench_dumps) {
                failed += parts[i].put_all(figures);
            }
            done++;
        }
    }
    if (done == 0) {
        fprintf(stderr,
                "usage: bench <bench.json> "
                "[raft | sim | kv | lincheck | elle | raftcore | traft]\n");
        return 2;
    }
    put(figures, "bench.calibration_ns", calibration_ns, "ns", 0);
    if (failed > 0) {
        printf("  %d runs of the suites did not pass\n", failed);
    }
    int err = save(figures, argv[1]);
    json_decref(figures);
    json_decref(counts);
    return err == 0 && failed == 0 ? 0 : 1;
}
