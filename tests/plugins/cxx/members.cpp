/* members.cpp - reaches the reference of the fullraft lab through members.hpp.
 * Layer: tests. The reference's three optional functions are renamed. */
#include "raftapi/members.hpp"

extern "C" {
struct raft_start inner_change(raft *rf, raft_members to, bytes command);
void inner_transfer(raft *rf, int to);
bool inner_read(raft *rf, uint64_t *index);
}

/* It has no members, so `this` is the reference's struct raft. */
struct Outer {
    struct raft_start change(raft_members to, std::string command)
    {
        return inner_change((raft *)this, to, lab::detail::view(command));
    }
    void transfer(int to)
    {
        inner_transfer((raft *)this, to);
    }
    std::optional<uint64_t> read()
    {
        uint64_t index;
        return inner_read((raft *)this, &index) ? std::optional(index)
                                                : std::nullopt;
    }
};

RAFT_CHANGE(Outer);
RAFT_TRANSFER(Outer);
RAFT_READ(Outer);
