/* fuzz_winnow.c - libFuzzer target: winnow() on arbitrary bytes.
 * Layer: tests. Lines never go back, and the guarantee of winnowing holds: the
 * least hash of each window is a fingerprint. Built by make fuzz. */
#include <stdlib.h>

#include "base/assert.h"
#include "tester/grade/similar/winnow.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    size_t count, kept, next = 0;
    struct gram *all = winnow(bytes_of(data, size), 1, &count);
    struct gram *prints = winnow(bytes_of(data, size), WINNOW_WINDOW, &kept);
    for (size_t first = 0; first + WINNOW_WINDOW <= count; first++) {
        uint64_t least = UINT64_MAX;
        for (size_t i = first; i < first + WINNOW_WINDOW; i++) {
            LAB_ASSERT(all[first].first_line <= all[i].last_line);
            least = all[i].hash < least ? all[i].hash : least;
        }
        while (next < kept && prints[next].hash != least) {
            next++;
        }
        LAB_ASSERT(next < kept);
    }
    free(all);
    free(prints);
    return 0;
}
