# In the folder of a lab:
#   make PART       run the tests of one part, as in: make 2A
#   make test       run all tests of this lab; TEST=name, or PART=name: these
#   make race       the same, looking for data races and wrong uses of memory
#   make watch      make test whenever you save a file
#   make replay     repeat the last failure with its log; LOG=topic,topic
#   make picture    reduce the last failure to a few steps, and draw it
#   make debug      run the last failure in gdb, stopped where it fails
#   make grade      show the points that the tests of this handout give you
#   make handin     put the files to hand in into the folder handin
#   make doctor     check this machine
# SEEDS=100 tries more seeds. TEST=name SEED=7 names another run than the last
# failure. ARGS=--verbose passes options to raftlab.

# The Makefile of a lab sets PARTS, and NEEDS: the labs that are linked with it.
RAFTLAB := ../raftlab/raftlab
LAB     := $(shell basename "$$PWD")
SEED    ?= 1
LOG     ?= all

patterns := *.c *.h *.inc *.def
patterns += $(foreach lab,$(NEEDS),$(addprefix ../$(lab)/,$(patterns)))
files    := $(sort $(wildcard $(patterns)))
chosen   := $(or $(TEST),$(PART),$$(cat ../raftlab/rubrics/$(LAB).tests))
options  := --seed $(SEED) --policy mixed
one_run  := $(if $(TEST),$(TEST) $(options) --impl ./build/lab.so)

ifneq ($(words $(files)),$(words $(sort $(notdir $(files)))))
$(error Two of these files have one name; rename one: $(files))
endif

# Each lab has a last failure of its own.
export XDG_STATE_HOME := $(CURDIR)/build

.PHONY: $(PARTS) test race watch replay picture debug grade handin doctor clean \
        help FORCE
.DELETE_ON_ERROR:

build/lab.so build/race.so: $(files) build/files $(RAFTLAB)
	@echo '$(CC) $(filter %.c,$^) -o $@'
	@flags=$$($(RAFTLAB) flags $(if $(findstring race,$@),--race)) && \
	    $(CC) $${flags%% -isystem *} -isystem ../raftlab \
	    $(NEEDS:%=-iquote ../%) $(CFLAGS) -o $@ $(filter %.c,$^)

# So that removing a file counts as a change.
build/files: FORCE
	@mkdir -p build
	@[ "$$(cat $@ 2>/dev/null)" = '$(files)' ] || echo '$(files)' >$@

$(PARTS): chosen = $@
$(PARTS) test: build/lab.so
	@$(RAFTLAB) test $(chosen) --impl ./$< $(options) \
	    --seeds $(or $(SEEDS),10) $(ARGS)

race: build/race.so
	@$(RAFTLAB) test $(chosen) --race --impl ./$< \
	    $(options) --seeds $(or $(SEEDS),2) $(ARGS)

watch:
	@seen=; while :; do \
	    now=$$(cksum $(patterns) 2>/dev/null); \
	    if [ "$$now" != "$$seen" ]; then \
	        seen=$$now; \
	        $(MAKE) -s test ARGS='--fail-fast $(ARGS)'; \
	        echo 'Waiting for a change; Ctrl-C ends.'; \
	    fi; \
	    sleep 1; \
	done

# The last failure may be one of "make race".
replay picture debug: build/lab.so $(wildcard build/race.so)

replay:
	@$(RAFTLAB) replay $(one_run) --log $(LOG) $(ARGS)

# Status 1 says that the run fails, which is why it is drawn.
picture:
	@$(RAFTLAB) shrink $(one_run) -o build/failure.json $(ARGS) || [ $$? = 1 ]

debug:
	@$(RAFTLAB) debug $(one_run) $(ARGS)

grade: build/lab.so build/race.so
	@$(RAFTLAB) grade $(PART) --rubric ../raftlab/rubrics/$(LAB).json \
	    --impl ./build/lab.so --race-impl ./build/race.so --report build/report.json \
	    $(SEEDS:%=--seeds %) $(ARGS)

handin: build/lab.so
	@rm -rf handin && mkdir handin && cp $(files) handin
	@echo 'Hand in the files in $(LAB)/handin: $(notdir $(files))'

doctor:
	@$(MAKE) -s -C .. doctor

clean:
	rm -rf build handin

help:
	@sed -n '/^$$/q; s/^# //p' ../raftlab/lab.mk
	@echo 'The parts of this lab: $(PARTS)'
