/* confchange.h - the former name of reconfigure.h.
 * Layer: raftcore. */
#include "raftcore/reconfigure.h"
