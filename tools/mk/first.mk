# The first build of a checkout, by "make grade" or "make play". It makes only what Raft
# needs, and optimizes only the code that every run passes through. raftlab builds the other
# labs on demand, while build/plain/unfinished exists: tools/finish_build.sh. Any other goal
# that needs the program recompiles it with optimization, and that level then stays.

LEVEL := build/plain/level
# A build on demand would not know these settings.
has_settings := $(filter-out file default,$(origin CC))$(CFLAGS)$(CPPFLAGS)$(LDFLAGS)$(ZYDIS)$(HIREDIS)$(PGO)
has_settings += $(PKG_CONFIG_PATH) $(filter-out raft,$(LAB))
wants_more := $(filter-out grade play raft-program rest,$(or $(MAKECMDGOALS),all))
level_so_far := $(or $(file <$(LEVEL)),$(if $(wildcard build/plain/raftlab),full))
FIRST := $(if $(strip $(has_settings) $(wants_more) $(filter full,$(level_so_far))),,yes)

$(LEVEL): FORCE
	@mkdir -p $(@D) $(if $(FIRST),$(if $(level_so_far),,&& touch $(@D)/unfinished))
	@echo $(if $(FIRST),first,full) $(IF_CHANGED)

ALWAYS_OPTIMIZED := base/record% sim/heap/heap% sim/race/% %/hot.o
optimized_later := $(filter-out $(ALWAYS_OPTIMIZED:%=build/plain/%) $(call cold_objects,plain),$(host_plain))
$(optimized_later): $(LEVEL)
$(optimized_later): private LEVEL_OPT := $(if $(FIRST),-O0 -fno-lto)

# What "make grade" builds. Once the other labs exist, they must stay up to date.
FOR_GRADE := $(if $(and $(FIRST),$(if $(level_so_far),$(wildcard build/plain/unfinished),new)),raft-program,raftlab)
