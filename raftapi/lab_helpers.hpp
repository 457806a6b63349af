/* lab_helpers.hpp - an optional helper for solutions in C++.
 * Layer: raftapi; public to labs. */
#ifndef RAFTAPI_LAB_HELPERS_HPP
#define RAFTAPI_LAB_HELPERS_HPP

#include <atomic>
#include <chrono>
#include <thread>
#include <utility>

namespace lab
{

/* Threads that come and go, such as one for each RPC. A thread leaves nothing
 * behind when it ends. Declare the group as the last member of its class: it is
 * then destroyed first, and waits for its threads while the rest still exists.
 * Any thread may use it. */
class thread_group
{
public:
    thread_group() = default;
    thread_group(const thread_group &) = delete;
    ~thread_group()
    {
        wait();
    }

    /* Run function() in a new thread. Never waits. */
    template <class F> void start(F function)
    {
        running++;
        std::thread([this, function = std::move(function)]() mutable {
            F(std::move(function))(); /* its captures end before the group */
            running--;
        }).detach();
    }

    /* Wait until all threads have ended. Hold no mutex that they need. */
    void wait()
    {
        /* A notification could come too late, when the group is gone. */
        while (running > 0) {
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        }
    }

private:
    std::atomic<int> running{0};
};

} // namespace lab

#endif
