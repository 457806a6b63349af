# Builds that are optimized by a profile.

# ---- PGO=1: the library, optimized by a profile of its benchmark -----------

ifneq ($(PGO),)
$(if $(filter-out 1,$(PGO)),$(error PGO=$(PGO): write PGO=1, or leave it out))
$(if $(LTO),,$(error PGO=1 needs gcc: leave out CC=$(CC)))
all: lib
endif

build/pgo/chosen: FORCE
	@mkdir -p $(@D)
	@echo '$(PGO)' | cmp -s - $@ || echo '$(PGO)' >$@

# Both passes must know a source's profile by the same name.
PGO_CC = $(CC) $(OPT_plain) $(PLUGIN) $(LIB_FLAGS) -fomit-frame-pointer \
         -dumpdir build/pgo/ -c $< -o $@

# The plain object stands for the headers.
build/pgo/train/%.o: raftcore/%.c build/plain/plugin/raftcore/%.o
	@mkdir -p $(@D)
	$(Q)$(PGO_CC) -fprofile-generate

build/pgo/bench: $(patsubst build/plain/plugin/raftcore/%,build/pgo/train/%,\
                     $(filter-out %/tester/cli/main.o,$(host_plain))) \
                 $(bench_plain) build/plain/exports.list
	$(LINKING)
	$(Q)$(link_plain) -fprofile-generate $(LIBS) $(WRAP_MALLOC)

build/pgo/trained.json: build/pgo/bench
	$(LINKING)
	@rm -f $(@D)/*.gcda
	$(Q)$< $@ raftcore >/dev/null

# What the benchmark never calls, such as the wire format, is optimized as usual.
build/pgo/use/%.o: raftcore/%.c build/pgo/trained.json
	@mkdir -p $(@D)
	$(Q)$(PGO_CC) -fprofile-use -fprofile-partial-training

# ---- make fast: the program, optimized by a profile of the labs ------------

# What runs spend their time in. The two that variants.mk compiles without LTO are left out.
TRAINED := $(basename $(filter-out sim/calls/malloc.c sim/wide_atomics.c,$(filter $(HOT_plain) base/% sim/% \
               labrpc/% persister/% raftapi/% lib/lincheck/% tester/cluster/harness/% tester/cluster/oracle/%,\
               $(HOST_SRC))))

# The plain object stands for the headers.
build/train/%.o: %.c build/plain/%.o build/fast/flags
	@mkdir -p $(@D)
	$(COMPILING)
	$(Q)$(CC_fast) $(OPT_fast) -fno-lto -g0 $(HOST) -fprofile-generate -c $< -o $@

# Name it, or make would delete it as an intermediate file.
build/plain/tests/train/train.o:

build/train/train: build/train/tests/train/train.o $(TRAINED:%=build/train/%.o) \
        $(filter-out $(TRAINED:%=build/plain/%.o) %/hot.o %/tester/cli/main.o,$(host_plain)) \
        build/plain/exports.list
	$(LINKING)
	$(Q)$(CC_fast) $(LDFLAGS) -fno-lto -fprofile-generate -o $@ $(filter %.o,$^) \
	    -Wl,--dynamic-list=build/plain/exports.list $(LIBS)

build/train/done: build/train/train build/plain/raft.so build/plain/kvraft.so
	$(LINKING)
	@find $(@D) -name '*.gcda' -delete
	@cp $(filter %.so,$^) $(@D)
	$(Q)$< && touch $@

# Correction: a fiber may leave a function without returning from it.
$(TRAINED:%=build/fast/%.o): build/train/done
$(TRAINED:%=build/fast/%.o): private EXTRA = -dumpdir $(dir $(@:build/fast/%=build/train/%)) \
    -fprofile-use -fprofile-correction -fprofile-partial-training -Wno-missing-profile
