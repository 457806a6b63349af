# Fuzzers, and their seeds.

# ---- Fuzz targets: parsers of untrusted bytes, by libFuzzer ----------------

fuzzers := $(patsubst tests/fuzz/%.c,build/fuzz/%,$(wildcard tests/fuzz/*.c))
FUZZ_S  ?= 60

FUZZ := $(CLANG) -O1 -g1 -fno-sanitize-recover=all -fsanitize=address,undefined
fuzzed = $(patsubst %.c,build/fuzz/o/%.o,$(wildcard $(1)))

$(call fuzzed,tests/fuzz/*.c base/*.c):

# With the sanitizers, these compile four times as fast without optimization.
build/fuzz/o/tester/%.o: EXTRA := -O0

build/fuzz/o/%.o: %.c | deps-clang build/gen/raftcore/raftpb.pb-c.h \
                         build/gen/traft/traft.pb-c.h
	@mkdir -p $(@D)
	$(COMPILING)
	$(Q)$(CCACHE) $(FUZZ),fuzzer-no-link $(WARN) $(STRICT) $(HOST) $(EXTRA) $(ANY_FOLDER) -MMD -MP -c $< -o $@

# Many parsers use these folders. The linker takes what each needs, so that no list
# below has to change when one of their files is added or split.
build/fuzz/shared.a: $(call fuzzed,tester/util/*.c tester/cluster/scenario/*.c \
                                   tester/cluster/scenario/*/*.c)
	@rm -f $@
	$(Q)$(AR) rcs $@ $^

build/fuzz/%: build/fuzz/o/tests/fuzz/%.o $(call fuzzed,base/*.c) build/fuzz/shared.a
	$(LINKING)
	$(Q)$(FUZZ),fuzzer $(LDFLAGS) -o $@ $(filter %.o,$^) build/fuzz/shared.a $(FUZZ_LIBS)

# What they test beyond base/ and that archive.
build/fuzz/fuzz_history: $(call fuzzed,lib/lincheck/*.c)
build/fuzz/fuzz_history build/fuzz/fuzz_json_text: FUZZ_LIBS := -ljansson
build/fuzz/fuzz_sweep: \
    $(call fuzzed,$(filter-out tester/suite/sweep/sweep_%,$(wildcard tester/suite/sweep/*.c)))
build/fuzz/fuzz_sweep: FUZZ_LIBS := -ljansson
build/fuzz/fuzz_scenario: FUZZ_LIBS := -ljansson
build/fuzz/fuzz_findings: $(call fuzzed,tester/suite/hunt/baseline.c)
build/fuzz/fuzz_findings: FUZZ_LIBS := -ljansson
build/fuzz/fuzz_core_wire build/fuzz/fuzz_core_calls: \
    $(call fuzzed,raftcore/*.c) build/fuzz/o/build/gen/raftcore/raftpb.pb-c.o
build/fuzz/fuzz_core_wire build/fuzz/fuzz_core_calls: FUZZ_LIBS := -lprotobuf-c
build/fuzz/fuzz_traft_saved build/fuzz/fuzz_traft_wire: \
    $(call fuzzed,traft/*.c) build/fuzz/o/build/gen/traft/traft.pb-c.o
build/fuzz/fuzz_traft_saved build/fuzz/fuzz_traft_wire: FUZZ_LIBS := -lprotobuf-c

build/fuzz/fuzz_verdict: \
    $(call fuzzed,sim/image/mangled.c tester/run/process/*.c tester/cluster/harness/steps.c \
        tester/cluster/harness/mistakes.c tester/cluster/harness/verdict.c tester/cluster/tape/settings_table.c \
        tester/cluster/harness/gaps.c tester/run/setup/code_ran.c tester/run/setup/policy.c tester/run/cage/dialect.c \
        $(patsubst %,tester/run/report/%.c,causes coverage findings passes \
            print print_failure print_replay print_servers print_table report \
            results rules))
build/fuzz/fuzz_verdict: FUZZ_LIBS := -ljansson -ldw -lelf

build/fuzz/fuzz_journal: $(call fuzzed,\
    $(patsubst %,tester/debug/variables/%.c,code_map find_log journal print_* write_json) \
    $(patsubst %,tester/debug/follow/%.c,account causes changes crash_values excerpt explain* facts functions last_turns nearness runs sources statements whereabouts) \
    tester/debug/why/fit.c tester/debug/why/listing.c tester/debug/view/listed_code.c tester/debug/view/passages.c tester/debug/view/quote.c)
build/fuzz/fuzz_journal: FUZZ_LIBS := -ljansson

build/fuzz/fuzz_cluster_journal: $(call fuzzed,lib/hosts/cluster/journal_format.c)
build/fuzz/fuzz_cluster_wire: $(call fuzzed,$(patsubst %,lib/hosts/cluster/%.c,frame queue resp session))
build/fuzz/fuzz_cluster_wire: FUZZ_LIBS = $(HIREDIS_LIBS)

build/fuzz/fuzz_winnow: $(call fuzzed,tester/grade/similar/*.c)

build/fuzz/fuzz_submission: \
    $(call fuzzed,$(patsubst %,tester/%.c,run/intake/* run/rubric/description run/cage/compiler run/cage/sources))
build/fuzz/fuzz_submission: FUZZ_LIBS := -ljansson -lsodium -lseccomp

build/fuzz/fuzz_class: $(call fuzzed,sim/image/mangled.c) \
    $(call fuzzed,$(patsubst %,tester/%.c,grade/class/layouts grade/class/table grade/class/table_text run/intake/names run/intake/outline \
        run/intake/opt_out run/cage/sources))
build/fuzz/fuzz_class: FUZZ_LIBS := -ljansson -lcsv -lutf8proc

build/fuzz/fuzz_term: $(call fuzzed,$(patsubst %,tester/grade/class/%.c,deadline_file people ids matching table table_text) \
        tester/grade/term/tally.c)
build/fuzz/fuzz_term: FUZZ_LIBS := -ljansson -lcsv -lutf8proc

build/fuzz/fuzz_submission build/fuzz/fuzz_course build/fuzz/fuzz_description: build/fuzz/o/build/gen/labs.o
build/fuzz/o/build/gen/labs.o: EXTRA := -w

build/fuzz/fuzz_description: $(call fuzzed,tester/run/rubric/description*.c tester/run/rubric/json_file.c)
build/fuzz/fuzz_description: FUZZ_LIBS := -ljansson

build/fuzz/fuzz_course: $(call fuzzed,tester/run/rubric/*.c tester/run/cage/compiler.c tester/run/cage/dialect.c)
build/fuzz/fuzz_course: FUZZ_LIBS := -ljansson -lsodium

build/fuzz/fuzz_tape: \
    $(call fuzzed,$(patsubst %,tester/cluster/tape/%.c,code fields head json read similar))

# Random bytes hardly ever become a history or a scenario.
SEEDS_history  := tests/data/histories
SEEDS_scenario := tester/labs/scenarios tests/data/scenarios/like
SEEDS_json_text := tester/labs/scenarios
fuzz_seeds = $(or $(SEEDS_$(1)),$(wildcard tests/fuzz/corpus/$(1)))

# For make check-all: the same inputs each time. One run of these is up to 400 calls,
# a whole report, or a process.
$(foreach f,class cluster_journal core_calls course description findings journal sweep tape term traft_saved winnow verdict,$(eval RUNS_$(f) := 2000))
RUNS_submission := 50
# -timeout is for one input. By default, a hang would last 20 minutes.
fuzz_briefly = -seed=1 -timeout=120 -runs=$$(($(or $(RUNS_$(1)),20000) * $(EFFORT))) \
    $(if $(call fuzz_seeds,$(1)),-seed_inputs=$$(echo $(addsuffix /*,$(call fuzz_seeds,$(1))) | tr ' ' ,))
