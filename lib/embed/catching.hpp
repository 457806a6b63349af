/* catching.hpp - catches the exceptions of a body, which C could not do.
 * Layer: embed; part of cluster.h. The library calls this if a file of the
 * program has defined it. */
#ifndef EMBED_CATCHING_HPP
#define EMBED_CATCHING_HPP

extern "C++" {
#include <cstdio>
#include <exception>
}

struct raftlab_cluster;

/* False: the body has thrown, and `what` describes the exception. */
extern "C" inline __attribute__((used)) bool
raftlab_inner_catching(void (*body)(raftlab_cluster *, void *),
                       raftlab_cluster *cluster, void *argument, char *what,
                       std::size_t bytes)
{
    try {
        body(cluster, argument);
        return true;
    } catch (const std::exception &exception) {
        std::snprintf(what, bytes, "%s", exception.what());
    } catch (...) {
        std::snprintf(what, bytes, "it is no std::exception");
    }
    return false;
}

#endif
