/* statistics.c - percentiles of a run, and means over runs.
 * Layer: hosts/compare. */
#include <math.h>
#include <stdlib.h>

#include "base/assert.h"
#include "hosts/compare/compare.h"

static int by_size(const void *a, const void *b)
{
    int64_t left = *(const int64_t *)a, right = *(const int64_t *)b;
    return (left > right) - (left < right);
}

/* The least that so many percent do not exceed. */
static double percentile_ms(const int64_t *ns, size_t count, size_t percent)
{
    return (double)ns[(count * percent + 99) / 100 - 1] / 1e6;
}

void compare_times(struct figures *figures, int64_t *ns, size_t count)
{
    double sum = 0;
    LAB_ASSERT(count > 0);
    qsort(ns, count, sizeof *ns, by_size);
    for (size_t i = 0; i < count; i++) {
        sum += (double)ns[i] / 1e6;
    }
    figures->mean_ms = sum / (double)count;
    figures->p50_ms = percentile_ms(ns, count, 50);
    figures->p99_ms = percentile_ms(ns, count, 99);
    figures->max_ms = percentile_ms(ns, count, 100);
}

/* Student's t for 97.5 %: the first terms of its expansion around the normal
 * distribution (Abramowitz and Stegun, 26.7.5). From four degrees of freedom on
 * it is right to one percent. */
static double student_t(double degrees)
{
    const double z = 1.959964;
    double z3 = z * z * z, z5 = z3 * z * z, z7 = z5 * z * z;
    return z + (z3 + z) / (4 * degrees) +
           (5 * z5 + 16 * z3 + 3 * z) / (96 * degrees * degrees) +
           (3 * z7 + 19 * z5 + 17 * z3 - 15 * z) /
               (384 * degrees * degrees * degrees);
}

struct estimate compare_estimate(const double *figures, size_t count)
{
    double sum = 0, squares = 0, n = (double)count;
    LAB_ASSERT(count >= 2);
    for (size_t i = 0; i < count; i++) {
        sum += figures[i];
    }
    for (size_t i = 0; i < count; i++) {
        squares += (figures[i] - sum / n) * (figures[i] - sum / n);
    }
    return (struct estimate){
        .mean = sum / n,
        .within = student_t(n - 1) * sqrt(squares / (n - 1) / n),
    };
}
