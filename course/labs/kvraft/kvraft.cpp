/* kvraft.cpp - your key/value service: the server, and its client, the clerk.
 * README.md has the tasks, and kvraft.hpp the names that C++ has for them.
 *
 * Clerks and servers run on different machines. They share this file, but no
 * variable. */
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <string>
#include <thread>

#include "kvraft/kvraft.hpp"
#include "raftapi/lab_helpers.hpp"

/* The namespace keeps these names apart from those of your Raft. */
namespace service
{

enum { GET, PUT, APPEND };
constexpr std::chrono::milliseconds PAUSE{100};

/* Your code here (3A): what a server needs to recognize a repeated request. */
RECORD(request, INT(kind) BYTES(key) BYTES(value));
RECORD(answer, BOOL(done) BYTES(value));

KV_RPC(Request, request, answer);

class Server
{
public:
    explicit Server(const kv_config &given) : config(given), rf(given.raft)
    {
        /* Your code here (3B): begin with the saved snapshot. */
        threads.start([this] { execute_log(); });
    }

    ~Server()
    {
        /* Your code here (3A): let waiting handlers return. */
    }

    /* Runs on a new thread for each request, and may wait. */
    answer on_Request(const request &args)
    {
        (void)args; /* Your code here (3A). */
        return {.done = false};
    }

private:
    /* On every server, leader or not: executes what Raft has committed. */
    void execute_log()
    {
        while (std::optional<lab::applied> msg = rf.next()) {
            /* Your code here (3A): commands. (3B): snapshots. */
        }
    }

    const kv_config config;
    lab::raft_handle rf;
    std::mutex mutex; /* guards what follows */
    /* Your code here (3A): the keys and values, and the list of waiters. */
    lab::thread_group threads; /* last, so that they end first */
};

class Clerk
{
public:
    explicit Clerk(const clerk_config &given) : config(given)
    {
    }

    std::string get(std::string key)
    {
        return perform({.kind = GET, .key = key});
    }
    void put(std::string key, std::string value)
    {
        perform({.kind = PUT, .key = key, .value = value});
    }
    void append(std::string key, std::string value)
    {
        perform({.kind = APPEND, .key = key, .value = value});
    }

private:
    /* Ask until a server has done it, and return the value. */
    std::string perform(request args)
    {
        for (;;) {
            /* Your code here (3A): this server need not be the leader. */
            std::optional<answer> reply = call_Request(config.servers[0], args);
            if (reply && reply->done) {
                return reply->value;
            }
            std::this_thread::sleep_for(PAUSE);
        }
    }

    const clerk_config config; /* count, servers, id */
    /* Your code here (3A). */
};

} // namespace service

KV_SERVER(service::Server, &service::rpc_Request<service::Server>);
KV_CLERK(service::Clerk);
