/* one_faulty.h - runs a mutant of the compact Raft on server FAULTY alone, and
 * the correct code on the others, so that the culprit of a failure is known.
 * tests/e2e/truthful.sh appends it to the mutant, whose entry points it has
 * renamed to bad_*, and links the correct Raft with entry points good_*. */
static bool faulty; /* each server has its own copy of the plug-in */

#define HANDLER(name, args, reply)                                             \
    __typeof__(bad_##name) good_##name;                                        \
    void name(struct raft *rf, const struct args *in, struct reply *out)       \
    {                                                                          \
        (faulty ? bad_##name : good_##name)(rf, in, out);                      \
    }
HANDLER(on_RequestVote, vote_args, vote_reply)
HANDLER(on_AppendEntries, append_args, append_reply)
HANDLER(on_InstallSnapshot, snapshot_args, snapshot_reply)

__typeof__(raft_make) good_raft_make;
__typeof__(raft_start) good_raft_start;
__typeof__(raft_get_state) good_raft_get_state;
__typeof__(raft_snapshot) good_raft_snapshot;
__typeof__(raft_kill) good_raft_kill;

struct raft *raft_make(const struct raft_config *config)
{
    faulty = config->me == FAULTY;
    return (faulty ? bad_raft_make : good_raft_make)(config);
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    return (faulty ? bad_raft_start : good_raft_start)(rf, command);
}

struct raft_state raft_get_state(struct raft *rf)
{
    return (faulty ? bad_raft_get_state : good_raft_get_state)(rf);
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    (faulty ? bad_raft_snapshot : good_raft_snapshot)(rf, index, snapshot);
}

void raft_kill(struct raft *rf)
{
    (faulty ? bad_raft_kill : good_raft_kill)(rf);
}
