# "make" builds hosted.so, which you pass to raftlab as --impl ./hosted.so.
# "make RACE=1" builds it for --race. The manual is docs/hosting.md.
RAFTLAB ?= raftlab
ADAPTER ?= adapter.c
# The library's C sources, or archives that were compiled with -fPIC.
LIBRARY ?=
# Where its headers are, as in -I../raft/include.
CPPFLAGS ?=

HOSTED  ?= hosted.so
CFLAGS  ?= -O2
OBJCOPY ?= objcopy
NM      ?= nm

# The adapter and the library become one object that shows only what the kit needs, so
# a library may have its own raft_start(). The functions that the adapter defines then
# select the kit's optional parts. A library's files can be anywhere, so this always
# rebuilds. The folder of the headers comes last in the flags, and may contain spaces.
export RAFTLAB
.PHONY: $(HOSTED)
$(HOSTED):
	@set -e; trap 'rm -f $@.o' EXIT; \
	flags=$$("$$RAFTLAB" flags $(if $(RACE),--race)); root=$${flags#* -isystem }; \
	flags=$$(echo "$${flags%% -isystem *}" | sed 's/ -shared//'); \
	$(CC) $$flags -isystem "$$root" $(CFLAGS) $(CPPFLAGS) -r -nostdlib -o $@.o \
	    $(ADAPTER) $(LIBRARY); \
	$(OBJCOPY) -w -G 'library_*' -G raft_traits -G kv_drift_permille $@.o; \
	for part in server log disk network ids $$($(NM) $@.o | \
	    sed -nE 's/.* T library_(change|transfer|read)$$/\1/p'); do \
	    set -- "$$@" "$$root/hostkit/$$part.c"; \
	done; \
	$(CC) $$flags -isystem "$$root" $(CFLAGS) -shared -o $@ "$$@" $@.o $(LDLIBS)
