
# Only .raftlab/, which git ignores, knows where raftlab is. It is written again after a
# clone, a move of raftlab or an upgrade.
known := $(shell p=$$(cat .raftlab/program 2>/dev/null) && [ -x "$$p" ] && printf %s "$$p")
RAFTLAB ?= $(or $(known),raftlab)
program := '$(subst ','\'',$(RAFTLAB))'
ifneq ($(MAKECMDGOALS),help)
ifeq ($(shell [ ! -d $(program) ] && command -v $(program)),)
$(error raftlab is not $(if $(filter raftlab,$(RAFTLAB)),on your PATH,at $(RAFTLAB)). \
    Say once where the program is, as in: make RAFTLAB=/path/to/raftlab)
endif
$(shell $(if $(known),[ ! $(program) -nt .raftlab/program ] ||) $(program) write-folder . >&2)
endif

