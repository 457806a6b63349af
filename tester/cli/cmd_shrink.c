/* cmd_shrink.c - raftlab shrink: makes a failing run a story of a few steps.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <inttypes.h>

#include "tester/cli/failing_run.h"

static bool tell(struct story *story, const char *stem)
{
    if (!story_shrink(story, stem)) {
        return false;
    }
    story_print(story, stdout);
    printf("%" PRIu64 " runs\n", story->prober.runs);
    if (story->again) {
        printf("again: %s\n", story->again);
    }
    return true;
}

int cmd_shrink(const struct options *options)
{
    static const struct failing_run_command command = {"shrink", "shrunk.json",
                                                       tell};
    return failing_run_main(options, &command);
}
