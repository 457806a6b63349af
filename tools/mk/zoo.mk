# The zoo of correct Rafts: tests/zoo/README.md.

ZOO_TABLE := tests/zoo/designs.txt
# $(1): a pattern for the source.
zoo_of      = $(patsubst %,build/plain/zoo/%.so,\
                  $(shell sed -nE 's/^([a-z]+) +$(1)( .*)?$$/\1/p' $(ZOO_TABLE)))
zoo_options = $(shell sed -nE 's/^$(1) +[a-z]+//p' $(ZOO_TABLE))
zoo_so     := $(call zoo_of,[a-z]+)
actor_so   := $(call zoo_of,actor)

$(actor_so): build/plain/zoo/%.so: $(ZOO_TABLE) $(wildcard tests/zoo/actor/*) \
             build/plain/flags | deps
	@mkdir -p $(@D)
	$(LINKING)
	$(Q)$(CC) $(OPT_plain) $(WARN) $(STRICT) $(PLUGIN) -shared $(LDFLAGS) \
	    $(addprefix -D,$(call zoo_options,$*)) -o $@ $(filter %.c,$^)

cxx_so := $(call zoo_of,objects)
$(cxx_so): tests/zoo/objects/raft.cpp tester/run/cage/plugin_flags.c \
           $(wildcard raftapi/*.h* raftapi/cxx/* raftapi/cxx/bits/*) | build/plain/raftlab
	@mkdir -p $(@D)
	$(LINKING)
	$(Q)$(CXX) $$(CXX=$(lastword $(CXX)) build/plain/raftlab flags --c++) $(STRICT) -o $@ $<

# The others are built for other tests anyway.
build/plain/zoo/compact.so: build/plain/compact.so
build/plain/zoo/ballots.so: build/plain/mutants/right/one-way-votes.so
build/plain/zoo/core.so: build/plain/raftcore-one-way.so
$(filter-out $(actor_so) $(cxx_so),$(zoo_so)):
	@mkdir -p $(@D)
	$(Q)cp $< $@

##@ The zoo

zoo: $(zoo_so) ## build correct Rafts of many designs in build/plain/zoo

zoo-shrinks: raftlab $(zoo_so) ## shrink 20 failures of random tests in the zoo, and count the scenarios
	@tests/zoo/shrinks.sh
