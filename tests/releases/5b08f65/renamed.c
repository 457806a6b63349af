/* renamed.c - uses the names outside raftcore that changed after that release.
 * Layer: tests. */
#include <assert.h>
#include <string.h>

#include "base/record.h"
#include "lincheck/lincheck.h"
#include "sim/node.h"
#include "sim/sim.h"

RECORD(number, INT(value));

void (*answer)(struct lin_history *, size_t,
               const struct lin_answer *) = lin_return;
void (*pass[SIM_POINTS])(enum sim_point) = {sim_pass};
__typeof__(sim_node_twin) *twin = sim_node_twin;
struct sim_result result;
const struct sim_access *earlier = &result.race[1];

static int complaints;

static void count(const char *type, const char *field)
{
    complaints += strcmp(type, "number") == 0 && strcmp(field, "value") == 0;
}

int main(void)
{
    struct number number = {.value = 1};
    record_set_complaint(count);
    enum lab_err error = UNPACK(number, bytes_of_text(""), &number);
    assert(error == LAB_OK && complaints == 1);
    record_wipe(&record_number, &number);
    assert((number.value & 0xFF) == 0xDB);
    return 0;
}
