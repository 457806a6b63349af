/* protocol_folder.c - what tools/kit/protocol.sh builds in a protocol's folder.
 * Layer: tester/run/setup. See protocol_folder.h. */
#include "tester/run/setup/protocol_folder.h"

#include <stdlib.h>

#include "tester/util/files.h"
#include "tester/util/text.h"

bool in_protocol_folder(void)
{
    return file_exists("build", "raftlab/protocol");
}

/* The folder's build/ is the course. Only a course is trusted to offer this
 * build, because its debug information chooses the files that are quoted. */
char *protocol_folder_lines(const struct options *options)
{
    const char *build = options->grade.course;
    if (!build || !options->impl || !file_exists(build, "lines.so")) {
        return NULL;
    }

    char *servers = text_of("%s/servers.so", build);
    bool are_its_servers = file_is_same(servers, options->impl);
    free(servers);
    return are_its_servers ? text_of("%s/lines.so", build) : NULL;
}
