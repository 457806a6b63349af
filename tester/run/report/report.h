/* report.h - the report of a suite, a JSON file.
 * Layer: tester/run/report.
 *
 * Its "version" is 2; later versions of the program add members and change
 * none. 64-bit numbers (seeds, hashes, counts of steps) are strings, because
 * JSON numbers lose bits above 2^53. The hash is null if a run has none (real
 * threads, or killed from outside). */
#ifndef TESTER_RUN_REPORT_REPORT_H
#define TESTER_RUN_REPORT_REPORT_H

#include "base/error.h"
#include "tester/run/report/results.h"
#include "tester/util/new_file.h"

enum { REPORT_VERSION = 2 };

/* Write the report and keep the file. On LAB_EIO errno says why that failed.
 * Afterwards file holds nothing in either case. */
enum lab_err report_write(struct new_file *file, const struct results *results);

/* Two of its members, which the caller owns: the row of a test, and what stood
 * between the code under test and this machine. */
struct json_t *report_test(const struct results *results,
                           const struct tally *result);
struct json_t *report_cage(void);

#endif
