# What tools/platforms/hashes.sh runs, for the record of behaviour: tests/README.md.

# A course links the tests of the optional labs from the kit, which exists only for the
# plain build. So that every compiler can be compared, build/VARIANT/optional has a
# program with those tests, and their references.
OPTIONAL_TESTS := $(sort $(wildcard course/labs/*/tests/*.c))
OPTIONAL_LABS  := $(patsubst course/labs/%/tests/,%,$(sort $(dir $(OPTIONAL_TESTS))))

# $(1): the variant.
define record_rules
.PHONY: recorded-$(1)
recorded-$(1): program-$(1) build/$(1)/raft-race.so build/$(1)/optional/raftlab \
               $(OPTIONAL_LABS:%=build/$(1)/optional/%.so)

build/$(1)/optional/raftlab: $$(host_$(1)) $(OPTIONAL_TESTS:%.c=build/$(1)/%.o) \
                             build/$(1)/exports.list
	@mkdir -p $$(@D)
	$$(LINKING)
	@ln -sf ../raft.so $$(@D)
	$(Q)$$(link_$(1)) $(LIBS)
endef

# $(1): the variant; $(2): the lab. Optimizing drops the handlers that a test only declares.
define optional_lab_rules
build/$(1)/course/labs/$(2)/%.o: EXTRA := -O1 -g0 -Icourse '-DRAFTLAB_LAB="$(2)"'
build/$(1)/plugin/course/labs/$(2)/%.o: EXTRA := -O0 -Icourse -D_DEFAULT_SOURCE

build/$(1)/optional/$(2).so: \
        $(patsubst %.c,build/$(1)/plugin/%.o,$(sort $(wildcard course/labs/$(2)/solution/*.c)))
	@mkdir -p $$(@D)
	$$(LINKING)
	$(Q)$(CC_$(1)) $$(LDFLAGS) -shared -pthread -o $$@ $$^
endef

$(foreach v,plain clang,$(eval $(call record_rules,$(v)))\
    $(foreach l,$(OPTIONAL_LABS),$(eval $(call optional_lab_rules,$(v),$(l)))))
