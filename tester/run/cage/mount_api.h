/* mount_api.h - the types and constants of open_tree() and mount_setattr().
 * Layer: tester/run/cage. */
#ifndef TESTER_RUN_CAGE_MOUNT_API_H
#define TESTER_RUN_CAGE_MOUNT_API_H

#include <fcntl.h>
#include <sys/mount.h>

/* glibc has them since 2.36, where the kernel's header may clash with its own.
 */
#ifndef MOUNT_ATTR_RDONLY
#include <linux/mount.h>
#endif

#endif
