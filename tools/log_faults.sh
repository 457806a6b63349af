#!/bin/sh
# Prints the lines of a stage's log that make it fail, whatever the stage itself has counted.
# Usage: tools/log_faults.sh LOG
#
# After an error, a shell goes on without the rest of the command, which may be a whole loop of
# checks. So each message of a shell is a fault, except those that depend on timing and lose nothing.
LC_ALL=C exec awk '
    /^[^ #]+: line [0-9]+: +[0-9]+ [A-Z]/ { next } # a job has ended by a signal
    /^[^ #]+: line [0-9]+: (warning: |(echo|printf): write error: Broken pipe)/ { next }

    /^not ok( |$)/ { print; next }
    /^[^ #]+: ([^:]+: )?line [0-9]+: / { print; next } # bash
    /^[^ #]*sh: [0-9]+: / { print }                    # dash
' "${1:?usage: $0 LOG}"
