# The stored screens: tests/screens/README.md.

SCREEN_SCRIPTS := tests/e2e/stored_screens.sh tests/e2e/follow.sh tests/e2e/why_cases.sh tests/e2e/why_subjects.sh \
    tests/e2e/why_parties.sh tests/e2e/why_beliefs.sh
screens_need := $(foreach s,$(SCREEN_SCRIPTS),$(call needs_of,$(basename $(notdir $(s)))))

##@ Stored screens

# A script that fails does not keep the next one from running. Passes are not shown.
screens: $(screens_need) ## rewrite the screens of why, next, shrink and grade in tests/screens
	@status=0; \
	for script in $(SCREEN_SCRIPTS); do \
	    echo "Running $$script."; \
	    output=$$(REWRITE_SCREENS=1 THOROUGH=1 $$script 2>&1) || status=1; \
	    printf '%s\n' "$$output" | awk '!/^ok / || /# SKIP/'; \
	done; \
	exit $$status
