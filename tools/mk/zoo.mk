# The zoo of correct Rafts: docs/zoo.md. tests/zoo/designs.txt lists them.

ZOO_TABLE := tests/zoo/designs.txt
ZOO       := $(shell sed -n 's/^\([a-z][a-z-]*\) .*/\1/p' $(ZOO_TABLE))
zoo_so    := $(ZOO:%=build/plain/zoo/%.so)
zoo_options = $(shell sed -n 's/^$(1)  *[a-z]* *//p' $(ZOO_TABLE))

$(zoo_so): build/plain/zoo/%.so: $(ZOO_TABLE) $(wildcard tests/zoo/actor/*) \
           build/plain/flags | deps
	@mkdir -p $(@D)
	$(LINKING)
	$(Q)$(CC) $(OPT_plain) $(WARN) $(STRICT) $(PLUGIN) -shared $(LDFLAGS) \
	    $(addprefix -D,$(call zoo_options,$*)) -o $@ $(filter %.c,$^)

##@ The zoo

zoo: $(zoo_so) ## build correct Rafts of many designs in build/plain/zoo
