# Tests on other platforms: docs/install.md.

##@ Platforms

ARM64 := build/cross/arm64
ARM64_HASHES := CC=$(ARM64)/cc tools/platforms/hashes.sh $(ARM64)/run $(ARM64)/tree/raftlab
PAGES := 4k 16k 64k

platforms: platforms-native platforms-arm64 platforms-arm64-kernel platforms-gvisor platforms-9p platforms-cxx platforms-layouts ## test on every platform; as root

platforms-native: raftlab recorded-plain ## compare this machine with the expected hashes
	@tools/platforms/hashes.sh ./raftlab

platforms-record: raftlab recorded-plain ## rewrite the expected hashes
	@tools/platforms/hashes.sh --write ./raftlab

platforms-arm64: raftlab cross-arm64 ## compare arm64 with them, under qemu-user
	@tools/deps.sh qemu-user
	@tools/platforms/races.sh
	@$(ARM64_HASHES)

platforms-arm64-kernel: $(PAGES:%=platforms-arm64-%) ## test arm64 in qemu-system, with 4, 16 and 64 KiB pages

platforms-gvisor: raftlab recorded-plain ## compare with the expected hashes under gVisor; as root
	@tools/platforms/gvisor.sh

platforms-9p: raftlab kit deps-course ## test folders that are shared as by Docker on Windows, in qemu-system
	@tools/platforms/9p.sh

platforms-cxx: raftlab $(cxx_so) cross-arm64 ## test solutions in C++ with g++ 11, with clang and on arm64
	@tools/deps.sh cxx-compilers qemu-user
	@tools/platforms/cxx.sh

platforms-layouts: raftlab kit deps-course-check deps-clang deps-ccache ## run a course with the coreutils in Rust, and with a gcc under another prefix
	@tools/platforms/layouts.sh

.PHONY: cross-arm64 cross-arm64-tests $(PAGES:%=platforms-arm64-%)
$(PAGES:%=platforms-arm64-%): platforms-arm64-%: cross-arm64-tests
	@tools/platforms/arm64_system.sh $* 'tools/platforms/guest.sh $(PARTS)'

cross-arm64: deps
	@tools/platforms/cross.sh arm64 DEV=$(DEV) raftlab recorded-plain

cross-arm64-tests: cross-arm64
	@tools/platforms/cross.sh arm64 DEV=$(DEV) build/plain/test/sim \
	    build/plain/test/tester build/plain/compact.so $(plugins_plain) $(attacks)
