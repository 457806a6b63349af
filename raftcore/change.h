/* change.h - the former name of conf_change.h.
 * Layer: raftcore. */
#include "raftcore/conf_change.h"
