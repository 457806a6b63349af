/* threads.c - the body of a run, and the threads that it starts.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <stdlib.h>
#include <utlist.h>

#include "base/owned.h"
#include "tester/util/text.h"

/* catching.hpp; NULL in a program without C++. */
[[gnu::weak]] bool raftlab_inner_catching(raftlab_body body,
                                          struct raftlab_cluster *cluster,
                                          void *argument, char *what,
                                          size_t bytes);

void raftlab_fail(const char *format, ...)
{
    char sentence[1024];
    sim_require_run(__func__);
    FORMAT_INTO(sentence, format);

    if (lab_running()) { /* else the program has wiring of its own */
        lab_fail(lab_running(), DRIVEN_CHECK_RULE, sentence);
    }
    sim_fail(SIM_FAILED, "%s", sentence);
}

void raftlab_sleep(struct raftlab_cluster *cluster, sim_ns duration)
{
    embed_enter(cluster, __func__);
    sleep_ns(embed_within_limit(duration));
}

void embed_run_task(struct cluster *c, void *argument)
{
    struct task *task = argument;
    char what[512];
    task->thread = sim_thread_id();
    task->c = c;

    if (!raftlab_inner_catching) {
        task->body(&embed_cluster, task->argument);
    } else if (!raftlab_inner_catching(task->body, &embed_cluster,
                                       task->argument, what, sizeof(what))) {
        raftlab_fail("%s has thrown an exception: %s",
                     task == &embed_cluster.body ? "the body"
                                                 : "a thread of the body",
                     what);
    }
}

void raftlab_spawn(struct raftlab_cluster *cluster, raftlab_body thread,
                   void *argument)
{
    struct cluster *c = embed_enter(cluster, __func__);
    if (!thread) {
        sim_fail(SIM_MISUSE, "%s() needs a function to run", __func__);
    }

    struct task *task = lab_xmalloc(sizeof(*task));
    *task = (struct task){.body = thread, .argument = argument};
    LL_PREPEND(cluster->tasks, task);
    task->helper = spawn(c, embed_run_task, task);
}

void raftlab_join_all(struct raftlab_cluster *cluster)
{
    if (embed_enter(cluster, __func__) != cluster->body.c ||
        cluster->is_joining) {
        sim_fail(SIM_MISUSE,
                 "%s() is for the body; a thread of raftlab_spawn() "
                 "would wait for itself",
                 __func__);
    }

    cluster->is_joining = true;
    while (cluster->tasks) {
        OWNED struct task *task = cluster->tasks;
        join(task->helper);
        LL_DELETE(cluster->tasks, task);
    }
    cluster->is_joining = false;
}
