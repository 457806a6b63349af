# Each lab has a folder with a Makefile of its own. From here:
#   make            compile all labs
#   make doctor     check this machine
#   make PART       run the tests of a part of any lab, as in: make 2A
#   make grade      show the points of all labs

-include raftlab/repair.mk

LABS  := $(patsubst raftlab/rubrics/%.tests,%,$(sort $(wildcard raftlab/rubrics/*.tests)))
parts  = $(shell sed -n 's/^PARTS := //p' $(1)/Makefile)
PARTS := $(foreach lab,$(LABS),$(call parts,$(lab)))
INNER := next lab test race watch replay why picture debug explain run play cluster handin c++ help-all

.PHONY: all grade clean doctor help $(PARTS) $(INNER)

all grade clean:
	@status=0; for lab in $(LABS); do \
	    $(MAKE) -C $$lab $(filter-out all,$@) || status=1; \
	done; exit $$status

$(PARTS):
	@$(MAKE) -C $(foreach l,$(LABS),$(if $(filter $@,$(call parts,$(l))),$(l))) $@

$(INNER):
	@echo 'Type "make $@" in the folder of a lab: $(LABS)' >&2; exit 2

# Your own code needs no sandbox, and an emulated container has none.
doctor:
	@raftlab/raftlab version || { \
	    echo 'raftlab does not run here: see "Your machine" in README.md' >&2; \
	    exit 2; }
	@raftlab/raftlab doctor --cage=weak $(if $(wildcard $(foreach suffix,cpp cc cxx,$(LABS:%=%/*.$(suffix)))),--c++)

# The example in the help names a part that this handout has.
help:
	@sed -n '/^\s*$$/q; s/make 2A/make $(firstword $(PARTS))/; s/^[^#]*# //p' Makefile
	@echo 'Most of your work is in the folder of a lab: $(LABS)'
	@echo 'There, "make help" lists the targets that you need.'
