# The shipped labs on labapi/. They share one program, which has a hard link for each,
# build/VARIANT/raftlab-LAB, and their references beside it: see tester/run/setup/lab_program.h.

# $(1): the variant; $(2): the lab. Optimizing drops the handlers that a test only declares.
define lab_rules
build/$(1)/course/labs/$(2)/%.o: EXTRA := -O1 -g0 -Icourse '-DRAFTLAB_LAB="$(2)"'

build/$(1)/labs-program $(if $(filter plain,$(1)),build/optimized/labs-program build/relocatable/labs-program): \
        $(patsubst %.c,build/$(1)/%.o,$(sort $(wildcard course/labs/$(2)/tests/*.c)))

build/$(1)/$(2).so build/$(1)/$(2)-race.so: $(sort $(wildcard course/labs/$(2)/solution/*.[ch])) \
        course/labs/$(2)/$(2).h $(LAB_HEADERS) build/$(1)/flags build/race-flags | deps
	$$(LINKING)
	$(Q)$(CC_$(1)) $(OPT_$(1)) -O1 $(WARN) $(STRICT) $(PLUGIN) -Icourse -D_DEFAULT_SOURCE -shared \
	    $$(LDFLAGS) $$(if $$(filter %-race.so,$$@),$$(RACE_FLAGS)) -o $$@ $$(filter %.c,$$^)
endef

$(foreach v,plain clang,$(foreach l,$(LABAPI_LABS),$(eval $(call lab_rules,$(v),$(l)))))

build/plain/labs-program: $(host_plain)
build/clang/labs-program: $(host_clang)
build/plain/labs-program build/clang/labs-program: build/%/labs-program: build/%/exports.list
	$(LINKING)
	$(Q)rm -f $@ && $(link_$*) $(LIBS)

# $(1): the folder in build/. Some file systems have no links.
define link_rule
$(LABAPI_LABS:%=build/$(1)/raftlab-%): build/$(1)/labs-program
	$(Q)ln -f $$< $$@ 2>/dev/null || { rm -f $$@ && cp $$< $$@; }
endef
$(foreach v,plain clang optimized,$(eval $(call link_rule,$(v))))

optimized: $(LABAPI_LABS:%=build/optimized/raftlab-%)

# $(1): the variant.
lab_programs = $(foreach l,$(LABAPI_LABS),build/$(1)/raftlab-$(l) build/$(1)/$(l).so)

rest: $(call lab_programs,plain) $(LABAPI_LABS:%=build/plain/%-race.so)

# What tools/platforms/hashes.sh runs, for the record of behaviour: tests/README.md.
.PHONY: recorded-plain recorded-clang
recorded-plain recorded-clang: recorded-%: program-% build/%/raft-race.so $(call lab_programs,%)
