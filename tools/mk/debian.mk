# Tests in other distributions: docs/install.md.

##@ Distributions

platforms: platforms-forky platforms-sid platforms-handout

platforms-forky-grade: deps ## run make grade in a bare Debian forky; as root
	@tools/platforms/debian.sh forky grade

platforms-forky: deps ## also try the packages there, and make check as an ordinary user
	@tools/platforms/debian.sh forky grade installs check

platforms-sid-check: deps ## run make grade and make check in a bare Debian sid; as root
	@tools/platforms/debian.sh sid grade check

platforms-sid: deps ## test on Debian sid, with gcc, clang and Ubuntu's flags; as root
	@tools/platforms/debian.sh sid test compilers ubuntu

# After the cross-build, whose tree it shares.
platforms-handout: kit optimized lib $(MANUAL) deps-qemu-user cross-arm64 ## run both programs of a handout
	@tests/e2e/handout_machines.sh

platforms-images: deps ## build both Dockerfiles with buildah, and run a lab in each; as root
	@tools/deps.sh images && tests/e2e/images.sh
