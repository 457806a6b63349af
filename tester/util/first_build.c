/* first_build.c - builds what a checkout's first "make grade" has left out.
 * Layer: tester/util. See first_build.h, and tools/mk/first.mk. */
#include "tester/util/first_build.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/util/child.h"
#include "tester/util/complain.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

static bool make_rest(const char *root)
{
    OWNED char *script = text_of("%s/tools/finish_build.sh", root);
    pid_t child = child_start(SIGTERM);
    if (child == 0) {
        execl(script, script, "rest", (char *)NULL);
        complain("cannot run %s: %s", script, strerror(errno));
        _exit(2);
    }
    return child > 0 && child_wait(child) == 0;
}

static char *marker_path(void)
{
    OWNED char *directory = program_directory();
    return text_of("%s/unfinished", directory);
}

bool first_build_is_unfinished(void)
{
    OWNED char *marker = marker_path();
    return access(marker, F_OK) == 0;
}

void first_build_finish(void)
{
    static bool tried;
    OWNED char *marker = marker_path(), *root = program_root();
    int fd = tried ? -1 : open(marker, O_RDONLY | O_CLOEXEC);
    tried = true;
    /* Another raftlab may be building, and then removes the marker. */
    if (fd >= 0 && (flock(fd, LOCK_EX) != 0 ||
                    (access(marker, F_OK) == 0 && !make_rest(root)))) {
        complain("the other labs could not be built; run make in %s", root);
    }
    if (fd >= 0) {
        close(fd);
    }
}
