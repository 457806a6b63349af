/* members.hpp - membership changes, leadership transfer and reads, in C++.
 * Layer: raftapi; public to labs. The comments of members.h apply.
 *
 * Each macro is optional. Write it once, next to RAFT(), if the class has the
 * member function:
 *
 *     RAFT_CHANGE(Raft);      struct raft_start change(raft_members to,
 *                                                      std::string command);
 *     RAFT_TRANSFER(Raft);    void transfer(int to);
 *     RAFT_READ(Raft);        std::optional<uint64_t> read();
 *
 * read() returns nothing if this server cannot tell the index. */
#ifndef RAFTAPI_MEMBERS_HPP
#define RAFTAPI_MEMBERS_HPP

#include "raftapi/members.h"
#include "raftapi/raftapi.hpp"

#define RAFT_CHANGE(T)                                                         \
    struct raft_start raft_change(struct raft *rf, raft_members to,            \
                                  struct bytes command)                        \
    {                                                                          \
        return ((T *)rf)->change(to, lab::detail::copy(command));              \
    }                                                                          \
    static_assert(true)

#define RAFT_TRANSFER(T)                                                       \
    void raft_transfer(struct raft *rf, int to)                                \
    {                                                                          \
        ((T *)rf)->transfer(to);                                               \
    }                                                                          \
    static_assert(true)

#define RAFT_READ(T)                                                           \
    bool raft_read(struct raft *rf, uint64_t *index)                           \
    {                                                                          \
        std::optional<uint64_t> found = ((T *)rf)->read();                     \
        *index = found.value_or(0);                                            \
        return found.has_value();                                              \
    }                                                                          \
    static_assert(true)

#endif
