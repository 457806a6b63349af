/* own_root.h - a root folder that has only what /proc says of this process.
 * Layer: tester/run/cage. For runs that may open files, where there is no
 * Landlock to tell these from others. */
#ifndef TESTER_RUN_CAGE_OWN_ROOT_H
#define TESTER_RUN_CAGE_OWN_ROOT_H

#include <stdbool.h>

/* Enter it, in namespaces for users and mounts. While there is one thread, and
 * before the process gives up privileges: with them it could leave again. False
 * where survey.h says that one of these namespaces is unavailable: then files
 * stay in reach. */
bool own_root_enter(void);

#endif
