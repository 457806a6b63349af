/* failing.c - raftcore as a library that drops a message if it cannot write.
 * Layer: tests. */
#define library_receive receive_in_raftcore
/* NOLINTNEXTLINE(bugprone-suspicious-include): it wraps that adapter */
#include "examples/hostkit/raftcore.c"
#undef library_receive

void library_receive(const struct host_message *m)
{
    if (!host_write_fails()) {
        receive_in_raftcore(m);
    }
}
