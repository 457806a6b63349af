/* syscall.h - syscall() as plug-ins see it.
 * Layer: sim, internal. Any thread. */
#ifndef SIM_SYSCALL_H
#define SIM_SYSCALL_H

struct link_map;

/* From now on the image's calls of syscall() are simulated, or end the run. */
void syscall_redirect(const struct link_map *map);

#endif
