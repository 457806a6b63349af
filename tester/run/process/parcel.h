/* parcel.h - a message with descriptors, over a socket of type SOCK_SEQPACKET.
 * Layer: tester/run/process, internal to the runner. Thread-safe. */
#ifndef TESTER_RUN_PROCESS_PARCEL_H
#define TESTER_RUN_PROCESS_PARCEL_H

#include <stddef.h>

/* A descriptor of 0 means none; the second is sent only with the first. */
struct parcel_fds {
    int first, second;
};

/* Send without blocking; the caller still owns its descriptors. Returns false
 * with errno on failure, and never raises SIGPIPE. */
[[nodiscard]] bool parcel_send(int socket, void *data, size_t size,
                               struct parcel_fds fds);

/* Wait for a message of this size. The caller owns the descriptors. Returns
 * false if the sender has closed its end or is gone. */
[[nodiscard]] bool parcel_receive(int socket, void *data, size_t size,
                                  struct parcel_fds *fds);

#endif
