/* bench_lincheck.c - how long checking histories takes.
 * Layer: tests. Reading files is part of it only for transactions. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/read.h"
#include "tests/bench/bench.h"
#include "tests/support/busy_history.h"
#include "tests/support/large_history.h"
#include "tests/support/txn_history.h"

static double check_ms(struct lin_history *history, bool whole, size_t *bytes)
{
    struct lin_options options = lin_default_options;
    struct lin_result result;
    options.whole = whole;
    uint64_t begun = bench_cpu_ns();
    lin_check(history, &options, &result);
    double ms = (double)(bench_cpu_ns() - begun) / 1e6;
    *bytes = result.bytes_peak;
    lin_result_release(&result);
    lin_history_free(history);
    return ms;
}

/* Relative to the folder of other projects' files; NAN: not there. */
static double file_ms(const char *name, bool whole)
{
    char path[1024], error[256];
    size_t bytes;
    const char *folder = getenv("RAFTLAB_TESTDATA");
    if (!folder || !*folder) {
        return NAN;
    }
    snprintf(path, sizeof(path), "%s/histories/%s", folder, name);
    struct lin_history *history = lin_read(path, error, sizeof(error));
    return history ? check_ms(history, whole, &bytes) : NAN;
}

static double logs_ms(double *slowest)
{
    double sum = 0;
    *slowest = NAN;
    for (int i = 0; i < 200; i++) {
        char name[64];
        snprintf(name, sizeof(name), "register/etcd_%03d.log", i);
        double ms = file_ms(name, false);
        sum += isnan(ms) ? 0 : ms;
        *slowest = fmax(ms, *slowest);
    }
    return isnan(*slowest) ? NAN : sum;
}

double bench_etcd_logs_ms(void)
{
    double slowest;
    return logs_ms(&slowest);
}

double bench_etcd_slowest_ms(void)
{
    double slowest;
    logs_ms(&slowest);
    return slowest;
}

double bench_c50_ok_ms(void)
{
    return file_ms("kv/c50-ok.txt", false);
}

double bench_c50_bad_ms(void)
{
    return file_ms("../more/histories/kv/c50-bad.txt", false);
}

double bench_c10_bad_ms(void)
{
    return file_ms("../more/histories/kv/c10-bad.txt", false);
}

double bench_hidden_ms(void)
{
    size_t bytes;
    return check_ms(busy_history_and_easy_violation(100000, 20), false, &bytes);
}

double bench_c10_ok_ms(void)
{
    return file_ms("kv/c10-ok.txt", false);
}

double bench_c10_ok_whole_ms(void)
{
    return file_ms("kv/c10-ok.txt", true);
}

double bench_made_ms(size_t ops, int clients)
{
    size_t bytes;
    struct large_history large = {&lin_register, ops, clients, 50, 0, SIZE_MAX};
    return check_ms(large_history(&large, 1), false, &bytes);
}

static double busy_ms(const struct busy_history *busy, uint64_t seed,
                      double *mib)
{
    size_t bytes;
    double ms = check_ms(busy_history(busy, seed), false, &bytes);
    *mib = (double)bytes / (1 << 20);
    return ms;
}

double bench_busy_ms(size_t ops, int clients, double *mib)
{
    struct busy_history busy = {
        .ops = ops,
        .clients = clients,
        .values = 4,
        .reads = 1,
        .writes = 1,
        .changes = 2,
        .miss_in = 4,
        .wrong = SIZE_MAX,
    };
    return busy_ms(&busy, 1, mib);
}

double bench_wrong_ms(size_t ops, int clients, double *mib)
{
    struct busy_history busy = {
        .ops = ops,
        .clients = clients,
        .values = 4,
        .reads = 1,
        .changes = 2,
        .wrong = ops / 2,
    };
    return busy_ms(&busy, 3, mib); /* with this seed others do not hide it */
}

double bench_transactions_s(const struct txn_history *shape)
{
    char command[64], report[4096] = "";
    FILE *file = tmpfile();
    LAB_ASSERT(file);
    txn_history_write(shape, 1, file);
    bool is_written = fflush(file) == 0 && !ferror(file);
    LAB_ASSERT(is_written);
    snprintf(command, sizeof(command),
             "build/optimized/raftlab lincheck /dev/fd/%d", fileno(file));
    double before = bench_children_cpu_s();
    FILE *from = popen(command, "r");
    LAB_ASSERT(from);
    report[fread(report, 1, sizeof(report) - 1, from)] = '\0';
    bool has_failed = pclose(from) != 0;
    fclose(file);
    return has_failed == shape->is_wrong &&
                   strstr(report,
                          has_failed ? "form a cycle" : ": linearizable")
               ? bench_children_cpu_s() - before
               : NAN;
}
