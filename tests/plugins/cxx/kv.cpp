/* kv.cpp - a key/value service in C++, on top of any Raft.
 * Layer: tests; only what a student includes.
 *
 * Every request goes through the log, and a table of each clerk's last request
 * makes it take effect once (paper §8). */
#include <condition_variable>
#include <map>
#include <mutex>

#include "kvraft/kvraft.hpp"
#include "raftapi/lab_helpers.hpp"

using namespace std::chrono_literals;

namespace kv
{

enum { GET, PUT, APPEND };

RECORD(request, U64(clerk) U64(number) INT(kind) BYTES(key) BYTES(value));
RECORD(answer, BOOL(ok) BYTES(value));
RECORD(pair, BYTES(key) BYTES(value));
RECORD(session, U64(clerk) U64(number));
RECORD(saved, U64(index) LIST(pair, pairs) LIST(session, sessions));
KV_RPC(Execute, request, answer);

class Server
{
public:
    explicit Server(const kv_config &given) : config(given), raft(given.raft)
    {
        restore(lab::saved_snapshot(config.raft.persister));
        threads.start([this] {
            while (std::optional<lab::applied> next = raft.next()) {
                apply(*next);
            }
        });
    }

    answer on_Execute(const request &args)
    {
        if (!raft.start(lab::pack(args)).is_leader) {
            return {};
        }
        std::unique_lock lock(mutex);
        bool done = applied.wait_for(
            lock, 500ms, [&] { return last[args.clerk] >= args.number; });
        return {done, done && args.kind == GET ? values[args.key] : ""};
    }

private:
    void restore(const std::string &snapshot)
    {
        saved all = lab::unpack<saved>(snapshot).value();
        index = all.index;
        for (const pair &one : all.pairs) {
            values[one.key] = one.value;
        }
        for (const session &one : all.sessions) {
            last[one.clerk] = one.number;
        }
    }

    std::string snapshot() const
    {
        saved all{.index = index};
        for (const auto &[key, value] : values) {
            all.pairs.push_back({key, value});
        }
        for (auto [clerk, number] : last) {
            all.sessions.push_back({clerk, number});
        }
        return lab::pack(all);
    }

    void execute(const request &args)
    {
        if (args.number > last[args.clerk] && args.kind != GET) {
            std::string &value = values[args.key];
            value = args.kind == PUT ? args.value : value + args.value;
        }
        last[args.clerk] = std::max(last[args.clerk], args.number);
    }

    void apply(const lab::applied &next)
    {
        std::unique_lock lock(mutex);
        if (next.index <= index) {
            return;
        }
        if (next.is_snapshot) {
            restore(next.data);
        } else {
            execute(lab::unpack<request>(next.data).value());
        }
        index = next.index;
        applied.notify_all();
        if (config.max_raft_state >= 0 &&
            int64_t(persister_state_bytes(config.raft.persister)) >
                config.max_raft_state) {
            std::string data = snapshot();
            lock.unlock();
            raft.snapshot(next.index, data);
        }
    }

    const kv_config config;
    lab::raft_handle raft;
    std::mutex mutex; /* guards what follows */
    std::condition_variable applied;
    uint64_t index = 0;
    std::map<std::string, std::string> values;
    std::map<uint64_t, uint64_t> last;
    lab::thread_group threads;
};

class Clerk
{
public:
    explicit Clerk(const clerk_config &config)
        : servers(config.servers, config.servers + config.count), id(config.id)
    {
    }

    std::string get(std::string key)
    {
        return ask(GET, key, "");
    }
    void put(std::string key, std::string value)
    {
        ask(PUT, key, value);
    }
    void append(std::string key, std::string value)
    {
        ask(APPEND, key, value);
    }

private:
    std::string ask(int kind, const std::string &key, const std::string &value)
    {
        request args{id, ++number, kind, key, value};
        for (;; leader = (leader + 1) % servers.size()) {
            std::optional<answer> reply = call_Execute(servers[leader], args);
            if (reply && reply->ok) {
                return reply->value;
            }
            std::this_thread::sleep_for(pause.front());
        }
    }

    /* It is empty unless the clerks' image has been constructed. */
    static inline const std::vector<std::chrono::milliseconds> pause{10ms};
    std::vector<labrpc_end *> servers;
    uint64_t id, number = 0;
    size_t leader = 0;
};

} // namespace kv

KV_SERVER(kv::Server, &kv::rpc_Execute<kv::Server>);
KV_CLERK(kv::Clerk);
