/* descriptors.h - closes the descriptors that a new process must not keep.
 * Layer: base. For processes with one thread. */
#ifndef BASE_DESCRIPTORS_H
#define BASE_DESCRIPTORS_H

/* Close every descriptor from `first` up, also on kernels without
 * close_range(). Returns false and sets errno if some may still be open. */
[[nodiscard]] bool descriptors_close_from(int first);

#endif
