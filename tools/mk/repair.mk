# What a zip file or Windows may have done to the scripts, which the other fragments run.

# Exactly the files that begin with "#!" are executable.
unrepaired := $(shell [ -x tools/deps.sh ] || { \
    find . \( -path ./build -o -path ./.git \) -prune -o -type f -exec awk \
        '/^\043!/ { print FILENAME } { nextfile }' {} + | xargs -rd '\n' chmod +x; \
    [ -x tools/deps.sh ]; } 2>/dev/null || echo yes)
ifneq ($(unrepaired),)
$(error the scripts in tools/ may not be executed, and make cannot repair that here. \
    Copy the sources to a folder in which you may write and run programs)
endif

# With CRLF or a byte order mark, a script cannot start. .gitattributes keeps git from
# causing that, but not an editor.
for_windows := $(shell LC_ALL=C grep -rlE --include='*.sh' "$$(printf '\r$$|^\357\273\277')" tools)
ifneq ($(for_windows),)
$(error $(firstword $(for_windows)) was saved for Windows, so it cannot run. Save it with LF \
    line ends, as UTF-8 without a byte order mark. If you have not edited it, make a new clone)
endif
