/* heap_foreign.h - which blocks of the framework's heap a plug-in may free.
 * Layer: sim/heap, internal. In simulated runs; one OS thread.
 *
 * A plug-in holds pointers into the framework's heap, such as its peers and its
 * persister, and a free() of one would damage the framework. But it owns what
 * libc has allocated there for it, as in open_memstream(), and what its
 * constructors have allocated before it had a server. */
#ifndef SIM_HEAP_HEAP_FOREIGN_H
#define SIM_HEAP_HEAP_FOREIGN_H

struct link_map;

/* The block was allocated on behalf of a plug-in; it is freed or resized. Both
 * ignore NULL and the blocks of other heaps. */
void heap_foreign_add(void *block);
void heap_foreign_remove(void *block);

/* From now on, end the run if this image frees or resizes any other block of
 * the framework's heap. */
void heap_foreign_redirect(const struct link_map *map);

#endif
