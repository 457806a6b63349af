#!/usr/bin/env bash
# checks: A solution can include this system's headers when it is graded.
#
# A solution may include the usual headers of C and POSIX. The compiler's cage shows only a few
# folders of the system, and distributions differ in where they keep these headers.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

headers=(assert ctype errno fcntl float inttypes limits math pthread sched semaphore signal stdarg stdatomic stdbool
    stddef stdint stdio stdlib string strings time unistd arpa/inet sys/param sys/queue sys/time sys/types)
printf '#include <%s.h>\n' "${headers[@]}" | cat - examples/raft/raft.c >"$scratch/raft.c"

shows 0 '^1 passed' test TestInitialElection2A --impl "$scratch/raft.c"
facts_end
