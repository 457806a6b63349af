/* points.h - how exact points become the hundredths that people see.
 * Layer: tester/grade. Thread-safe. Add up exact values, and round only the
 * result: docs/reports.md. */
#ifndef TESTER_GRADE_POINTS_H
#define TESTER_GRADE_POINTS_H

#include <math.h>

/* A double may fall just short of the decimal number that it stands for, as
 * 0.35 * 0.9 does of 0.315. The small addend makes up for that. */
static inline double points_rounded_down(double points)
{
    return floor(100 * points + 1e-6) / 100;
}

/* Half a hundredth goes to the student. */
static inline double points_rounded(double points)
{
    return points_rounded_down(points + 0.005);
}

/* For points that were lost, so that they and the rest make up the whole. */
static inline double points_rounded_loss(double lost)
{
    return -points_rounded(-lost);
}

#endif
