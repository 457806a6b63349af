/* kvraft.hpp - the one header that a key/value service in C++ includes.
 * Layer: kvraft; public to labs. The comments of kvraft.h and of
 * raftapi/raftapi.hpp apply.
 *
 *     KV_RPC(Get, get_args, get_reply);
 *
 *     class Server {
 *     public:
 *         explicit Server(const kv_config &config);    kv_make()
 *         ~Server();                                   kv_kill()
 *         get_reply on_Get(const get_args &args);
 *     };
 *     KV_SERVER(Server, &rpc_Get<Server>);
 *
 *     class Clerk {
 *     public:
 *         explicit Clerk(const clerk_config &config);
 *         std::string get(std::string key);
 *         void put(std::string key, std::string value);
 *         void append(std::string key, std::string value);
 *     };
 *     KV_CLERK(Clerk);
 *
 * Write each of the last two macros once, outside of all namespaces. */
#ifndef KVRAFT_KVRAFT_HPP
#define KVRAFT_KVRAFT_HPP

#include "kvraft/kvraft.h"
#include "raftapi/raftapi.hpp"

namespace lab
{

/* A committed command, or a snapshot that covers the log up to index. */
struct applied {
    bool is_snapshot;
    uint64_t index, term;
    std::string data;
};

/* Owns the Raft below a service, which may be written in either language. End
 * the threads that use it before it is destroyed. Only next() waits. */
class raft_handle
{
public:
    explicit raft_handle(const raft_config &config)
        : channel(config.apply), rf(raft_make(&config))
    {
    }
    raft_handle(const raft_handle &) = delete;
    /* Not deleted, because code that has it on an unused path must compile. */
    raft_handle &operator=(const raft_handle &other)
    {
        if (this != &other) {
            lab_misuse("a lab::raft_handle is assigned to another, so both "
                       "would kill the same Raft\nconstruct it once, in the "
                       "server's initializer list, and pass it by reference");
        }
        return *this;
    }
    ~raft_handle()
    {
        raft_kill(rf);
    }

    struct raft_start start(std::string_view command)
    {
        return raft_start(rf, detail::view(command));
    }
    raft_state get_state()
    {
        return raft_get_state(rf);
    }
    void snapshot(uint64_t index, std::string_view data)
    {
        raft_snapshot(rf, index, detail::view(data));
    }

    /* apply_take(), from one thread at a time. Nothing: the server must end. */
    std::optional<applied> next()
    {
        apply_msg msg;
        if (!apply_take(channel, &msg)) {
            return std::nullopt;
        }
        return applied{msg.is_snapshot, msg.index, msg.term,
                       detail::take(msg.bytes)};
    }

private:
    apply_channel *channel;
    struct raft *rf;
};

} // namespace lab

#define KV_SERVER(T, ...)                                                      \
    T *lab_type_of_kv_make; /* for debuggers */                                \
    struct kv_server *kv_make(const kv_config *config)                         \
    {                                                                          \
        return (struct kv_server *)new T(*config);                             \
    }                                                                          \
    void kv_kill(struct kv_server *kv)                                         \
    {                                                                          \
        delete (T *)kv;                                                        \
    }                                                                          \
    KV_RPCS(__VA_ARGS__)

#define KV_CLERK(T)                                                            \
    struct clerk *clerk_make(const clerk_config *config)                       \
    {                                                                          \
        return (struct clerk *)new T(*config);                                 \
    }                                                                          \
    void clerk_free(struct clerk *ck)                                          \
    {                                                                          \
        delete (T *)ck;                                                        \
    }                                                                          \
    struct bytes clerk_get(struct clerk *ck, struct bytes key)                 \
    {                                                                          \
        return bytes_copy(                                                     \
            lab::detail::view(((T *)ck)->get(lab::detail::copy(key))));        \
    }                                                                          \
    void clerk_put(struct clerk *ck, struct bytes key, struct bytes value)     \
    {                                                                          \
        ((T *)ck)->put(lab::detail::copy(key), lab::detail::copy(value));      \
    }                                                                          \
    void clerk_append(struct clerk *ck, struct bytes key, struct bytes value)  \
    {                                                                          \
        ((T *)ck)->append(lab::detail::copy(key), lab::detail::copy(value));   \
    }                                                                          \
    static_assert(true)

#endif
