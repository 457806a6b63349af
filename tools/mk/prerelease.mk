# The rows of make check-release: tests/README.md. Each is a stage that make check-all leaves out,
# because it needs another build or another system, or because it is a long measurement.

ARM64 := build/cross/arm64

.PHONY: cross-arm64 cross-arm64-tests
cross-arm64: deps
	@tools/platforms/cross.sh arm64 DEV=$(DEV) raftlab recorded-plain

cross-arm64-tests: cross-arm64
	@tools/platforms/cross.sh arm64 DEV=$(DEV) build/plain/test/sim \
	    build/plain/test/tester build/plain/compact.so $(plugins_plain) $(attacks)

# ---- Other builds ----------------------------------------------------------

# These scripts of tests/e2e also run on build/asan/raftlab.
SANITIZED := batch_defaults class decisions downloads hunt shrink term_accidents term_import term_record

ROWS := \
    $(call unit_stages,asan,$(UNITS_OF_TESTER)) \
    $(foreach s,$(SANITIZED),$(call stage,$(s)-asan,$(call needs_of,$(s)) program-asan build/asan/raft-race.so,\
        THOROUGH= lab=$$$$PWD/tests/support/sanitized.sh tests/e2e/$(s).sh)) \
    $(foreach v,clang tsan,$(call unit_stages,$(v),$(notdir $(units_$(v))))) \
    $(call stage,clang-hashes,recorded-clang,CC=$(CLANG) tools/platforms/hashes.sh build/clang/raftlab) \
    $(call stage,all-builds,,make -s determinism) \
    $(call script_stages,prerelease)

# ---- Other systems ---------------------------------------------------------

# $(1): name; $(2): a suite of Debian; $(3): steps of debian.sh.
in_debian = $(call stage,$(1),deps,tools/platforms/debian.sh $(2) $(3))

ROWS += \
    $(call stage,arm64,raftlab cross-arm64 deps-qemu-user,sh -c 'tools/platforms/races.sh && \
        CC=$(ARM64)/cc tools/platforms/hashes.sh $(ARM64)/run $(ARM64)/tree/raftlab') \
    $(call stage,arm64-switch,$(switches) deps-qemu-user deps-gdb-multiarch,tests/e2e/switch.sh aarch64) \
    $(foreach p,4k 16k 64k,$(call uncounted,arm64-$(p),cross-arm64-tests,\
        tools/platforms/arm64_system.sh $(p) tools/platforms/guest.sh)) \
    $(call uncounted,gvisor,raftlab recorded-plain,tools/platforms/gvisor.sh) \
    $(call uncounted,9p,raftlab kit deps-course,tools/platforms/9p.sh) \
    $(call uncounted,other-cxx,raftlab $(cxx_so) cross-arm64 deps-cxx-compilers deps-qemu-user,tools/platforms/cxx.sh) \
    $(call uncounted,real-layouts,raftlab kit deps-course-check deps-clang deps-ccache,tools/platforms/layouts.sh) \
    $(call stage,bare-autograder,$(call needs_of,autograder) deps-debian,tests/e2e/autograder.sh trixie) \
    $(call in_debian,forky,forky,grade installs check) \
    $(call in_debian,sid,sid,grade check test compilers ubuntu)

# ---- Releases, long runs and measurements ----------------------------------

mutant_tool = $(call uncounted,$(1),deps-check raftlab,tools/mutants/$(2))

ROWS += \
    $(call uncounted,abi,build/lib/libraftcore.so deps-abi,tools/abi.sh) \
    $(call uncounted,samples,,make -s release-samples ARCHIVE=build/samples.tar.xz) \
    $(call stage,attacks,$(call needs_of,cage),tests/e2e/cage.sh all) \
    $(call stage,whole-handout,$(call needs_of,handout) kit deps-course-check,tests/e2e/handout.sh all) \
    $(call uncounted,fuzzing,,make -s fuzz FUZZ_S=10) \
    $(call stage,judged,$(call needs_of,judge) $(right_so),tests/e2e/judge.sh $(EFFORT)) \
    $(call stage,designs,,make -s designs) \
    $(call uncounted,zoo-matrix,raftlab $(zoo_so),env JOBS=$(JOBS) tests/zoo/matrix.py --publish) \
    $(call uncounted,zoo-shrinks,,make -s zoo-shrinks) \
    $(call uncounted,policies,raftlab $(schedule_so),tools/mutants/policies.sh $(EFFORT)) \
    $(call uncounted,blind-mutants,,make -s mutants CORPUS=blind SEEDS=1) \
    $(call mutant_tool,margins,kill_matrix.py --margins race) \
    $(call mutant_tool,all-prices,prices.py) \
    $(call mutant_tool,form-prices,form.py) \
    $(call mutant_tool,marks,marks.py 15) \
    $(call uncounted,mechanical-mutants,raftlab,\
        sh -ec 'for lab in $(LABAPI_LABS); do ./raftlab mutants --lab $$$$lab; done') \
    $(call uncounted,fault-reasons,raftlab,tools/docs/faults.py --seeds 100000) \
    $(call uncounted,bench,,make -s bench) \
    $(call uncounted,bench-cluster,,make -s bench-cluster ROUNDS=1) \
    $(call stage,effort,,make -s check-all THOROUGH=1 EFFORT=5)

# On two slow cores, some rows take hours.
$(ROWS:%=check-%): export STAGE_LIMIT_S := 43200
$(ROWS:%=check-%): export THOROUGH := 1

##@ Release

# One after the other, because the benchmarks need an idle machine.
check-release: ## run every test with EFFORT=5, and test other builds and systems; as root
	@tools/stages.sh forget $(ROWS)
	-@for row in $(ROWS); do SUM_LATER=yes $(MAKE) -s DEV=1 CI=true check-$$row; done
	@CI=true tools/stages.sh sum $(ROWS)
