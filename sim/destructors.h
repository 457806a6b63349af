/* destructors.h - destructors of static and thread_local objects in C++.
 * Layer: sim, internal. One OS thread. A crash runs none of them. */
#ifndef SIM_DESTRUCTORS_H
#define SIM_DESTRUCTORS_H

struct link_map;
struct thread;

/* From now on this image of a C++ plug-in registers its destructors here. */
void destructors_redirect(const struct link_map *map);

/* The current thread ends: destroy its thread_local objects. If it is the last
 * one after sim_server_may_end(), also destroy its server's static objects. */
void destructors_run(struct thread *me);

#endif
