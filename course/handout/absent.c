/* absent.c - in the program of a handout, the commands that it does not have.
 * Layer: course. They contain a Raft, or copy one. */
#include "tester/cli/cmd.h"

#define ABSENT(command)                                                        \
    int cmd_##command(const struct options *options)                           \
    {                                                                          \
        (void)options;                                                         \
        complain("this command is not part of a handout");                     \
        return STATUS_USAGE;                                                   \
    }

ABSENT(bench)
ABSENT(datadriven)
ABSENT(mutants)
ABSENT(new)
