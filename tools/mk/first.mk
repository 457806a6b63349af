# The first build of a checkout, by "make grade" or "make play", makes only what Raft needs.
# While build/plain/unfinished exists, raftlab builds the other labs on demand.

has_other_labs := $(wildcard build/plain/labs-program)

.PHONY: raft-program
raft-program: build/plain/raftlab build/plain/raft.so build/plain/raft-race.so \
              build/plain/kvraft.so
	@[ -e build/plain/labs-program ] || touch build/plain/unfinished
	@ln -sf build/plain/raftlab raftlab

# What "make grade" builds. Once the other labs exist, they must stay up to date.
FOR_GRADE := $(if $(has_other_labs)$(filter-out raft,$(LAB)),raftlab,raft-program)

# tools/finish_build.sh passes these to make again, so that a build on demand fits the
# objects that exist.
SETTINGS := CC CFLAGS CPPFLAGS LDFLAGS ZYDIS HIREDIS PKG_CONFIG PKG_CONFIG_PATH

build/plain/flags: | build/plain/settings
build/plain/settings: FORCE
	@mkdir -p $(@D)
	@printf '%s\n' $(foreach s,$(SETTINGS),$(call quoted,$(s)=$(value $(s)))) $(IF_CHANGED)
