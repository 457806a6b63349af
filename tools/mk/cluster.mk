# The program behind "raftlab cluster": docs/cluster.md.

# These goals install hiredis before they look for it. Others build without it if they must.
needs_hiredis := $(filter cluster bench-cluster check check-% fuzz,$(MAKECMDGOALS))
$(FOUND)/hiredis: FORCE | deps $(if $(needs_hiredis),deps-redis)
	@tools/hiredis.sh $(IF_CHANGED)

HIREDIS_LIBS = $$(sed -n 2p $(FOUND)/hiredis)
resp_objects := build/plain/lib/hosts/cluster/resp.o build/fuzz/o/lib/hosts/cluster/resp.o
$(resp_objects): $(FOUND)/hiredis
$(resp_objects): private EXTRA = $$(sed -n 1p $(FOUND)/hiredis)

# Plug-ins expect protobuf-c and libm from their host. In a handout or a tarball, the
# libraries lie beside it.
rest: build/plain/cluster-host
build/plain/cluster-host: build/plain/plugin/base/bytes.o build/plain/exports.list $(FOUND)/hiredis \
        $(patsubst %.c,build/plain/%.o,$(sort $(wildcard lib/hosts/cluster/*.c base/record*.c)) \
            base/assert.c base/error.c base/random.c raftapi/index_map.c)
	$(LINKING)
	$(Q)$(link_plain) $(HIREDIS_LIBS) -Wl,--disable-new-dtags,-rpath,'$$ORIGIN' \
	    -Wl,--push-state,--no-as-needed $$($(PKG_CONFIG) --libs libprotobuf-c 2>/dev/null || echo -lprotobuf-c) \
	    -lm -Wl,--pop-state -ldl -lpthread
