# build/optimized: the program for installs, packages, autograders and benchmarks. It has its
# own objects for the cold files of variants.mk, and shares all others with build/plain.

host_optimized := $(foreach o,$(host_plain),\
                      $(if $(filter $(o),$(cold_plain)),$(o:build/plain/%=build/optimized/%),$(o)))

# The plain object stands for the headers, the flags and the embedded files.
build/optimized/%.o: %.c build/plain/%.o
	@mkdir -p $(@D)
	$(COMPILING)
	$(Q)$(CCACHE) $(CC) $(OPT_plain) $(WARN) $(STRICT) $(HOST) $(ANY_FOLDER) -c $< -o $@

build/optimized/raftlab build/optimized/labs-program: $(host_optimized) build/plain/exports.list
	$(LINKING)
	$(Q)rm -f $@ && $(link_plain) $(LIBS)

# Only these links optimize raftcore as one unit, which takes seconds.
optimized_so := build/optimized/raftcore.so build/optimized/raftcore-queued.so
build/optimized/raftcore.so: $(core_plain)
build/optimized/raftcore-queued.so: $(queued_core)
$(optimized_so):
	@mkdir -p $(@D)
	$(LINKING)
	$(Q)$(CC) $(OPT_plain) $(LDFLAGS) $(LTO) -shared -pthread -o $@ $^

# A program looks for the references, and for the other programs, in its own folder.
shared_with_plain = cluster-host traft.so traftkv.so \
                    $(foreach name,raft $(SERVICES) $(LABAPI_LABS),$(name).so $(name)-race.so)

.PHONY: optimized
optimized: raftlab build/optimized/raftlab build/optimized/raftcore.so
	@ln -sf -t build/optimized $(shared_with_plain:%=../plain/%)

# ---- The program of make bench ----------------------------------------------

build/plain/bench: $(call profiled,$(filter-out %/tester/cli/main.o,$(host_optimized))) $(bench_plain)
build/fast/bench: $(filter-out %/tester/cli/main.o,$(host_fast)) $(bench_fast)
build/plain/bench build/fast/bench: build/%/bench: build/%/exports.list
	$(LINKING)
	$(Q)$(link_$*) $(LIBS) $(WRAP_MALLOC)
