# Undoes what a zip file or Windows has done to this folder: the launcher may have lost
# its right to execute, and it and the lists of tests may have CRLF line ends.
kit_folder := $(dir $(lastword $(MAKEFILE_LIST)))
unrepaired := $(shell cd $(kit_folder) && { \
    grep -ls "$$(printf '\r')$$" raftlab rubrics/*.tests rubrics/*.parts | \
        xargs -r sed -i 's/\r$$//' && \
    { [ -x raftlab ] || { chmod +x raftlab && [ -x raftlab ]; }; }; } 2>/dev/null || echo yes)
ifneq ($(unrepaired),)
$(error $(kit_folder)raftlab cannot run as it was unpacked, and make cannot repair it here. \
    Copy the handout to a folder in which you may write and run programs)
endif
