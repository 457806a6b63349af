/* code.c - the Raft and the service that a run tests.
 * Layer: embed. See code.h. */
#include "embed/code.h"

#include <dlfcn.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/image/imports.h"
#include "tester/cluster/harness/roles.h"
#include "tester/util/text.h"

/* Each is defined beside the code that it names: tools/mk/library.mk. */
[[gnu::weak]] extern const char raftlab_inner_reference_raft[];
[[gnu::weak]] extern const char raftlab_inner_reference_kv[];
[[gnu::weak]] extern const char raftlab_inner_unlinked[];

static char objection[1024];

[[gnu::format(printf, 1, 2)]] static const char *object(const char *format, ...)
{
    FORMAT_INTO(objection, format);
    return objection;
}

/* ---- Linked code --------------------------------------------------------*/

static struct layer linked_layer(const struct sim_symbol *symbols,
                                 bool is_reference)
{
    return (struct layer){
        .origin = symbols->address == raftlab_inner_unlinked ? ORIGIN_NONE
                  : is_reference                             ? ORIGIN_REFERENCE
                                                             : ORIGIN_PROGRAM,
        .plugin = sim_plugin_linked(symbols),
        .address = symbols->address,
    };
}

/* The shared library with this address; NULL: it lies in the executable. */
static const struct link_map *library_of(const void *address)
{
    Dl_info info;
    struct link_map *map = NULL;
    bool is_found = dladdr1(address, &info, (void **)&map, RTLD_DL_LINKMAP);
    return is_found && map->l_prev ? map : NULL;
}

static struct code linked_code(const struct sim_symbol *service)
{
    static struct code code;
    if (!code.raft.plugin) {
        code.raft = linked_layer(linked_raft(), raftlab_inner_reference_raft);
    }
    if (!service) {
        return (struct code){.raft = code.raft};
    }

    if (!code.service.plugin) {
        const struct link_map *library = library_of(service->address);
        code.service = linked_layer(service, raftlab_inner_reference_kv);
        code.hides_commands = !library && !linked_raft_is_wrapped();
        if (library) { /* which --wrap does not reach */
            imports_interpose(library, linked_raft_wrapper);
        }
    }
    return code;
}

/* ---- Plug-ins -----------------------------------------------------------*/

static bool is_same_file(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino &&
           a->st_ctim.tv_sec == b->st_ctim.tv_sec &&
           a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}

/* Images cannot be unloaded, so each file is opened once. NULL: see objection.
 */
static struct sim_plugin *open_plugin(const char *path)
{
    static struct {
        struct stat file;
        struct sim_plugin *plugin;
    } opened[SIM_PLUGINS_MAX];
    static int count;

    struct stat file;
    if (stat(path, &file) != 0) {
        object("the option impl names '%s', which cannot be opened: %s", path,
               strerror(errno));
        return NULL;
    }
    for (int i = 0; i < count; i++) {
        if (is_same_file(&opened[i].file, &file)) {
            return opened[i].plugin;
        }
    }
    if (count == SIM_PLUGINS_MAX) {
        object("a process can load only %d plug-ins; fork() before you load %s",
               SIM_PLUGINS_MAX, path);
        return NULL;
    }

    char error[800];
    struct sim_plugin *plugin =
        sim_plugin_open(path, (const char *[]){NULL}, error, sizeof(error));
    if (!plugin) {
        object("%s\nthe option impl takes a plug-in that is compiled as "
               "'raftlab help flags' shows",
               error);
        return NULL;
    }
    sim_plugin_open_libraries(plugin);
    opened[count].file = file;
    opened[count++].plugin = plugin;
    return plugin;
}

/* Let the plug-in replace a layer, if it has that role. */
static const char *replace(struct layer *layer, enum role role,
                           struct sim_plugin *plugin, const char *path)
{
    const char *const *names = role_exports(role);
    if (!sim_plugin_defines(plugin, names[0])) {
        return NULL;
    }
    for (; *names; names++) {
        if (!sim_plugin_defines(plugin, *names)) {
            return object("%s does not define %s; add what %s declares", path,
                          *names, role_info(role)->header);
        }
    }

    /* The dynamic linker would prefer the program's names to the plug-in's. */
    if (layer->origin == ORIGIN_PROGRAM &&
        dlsym(RTLD_DEFAULT, role == ROLE_RAFT ? "raft_rpcs" : "kv_rpcs")) {
        return object("%s may get mixed up with the code that the program "
                      "exports; link that code statically and without "
                      "-rdynamic, or not at all",
                      path);
    }
    *layer = (struct layer){ORIGIN_PLUGIN, plugin, NULL};
    return NULL;
}

static const char *load(const struct raftlab_options *options, bool has_service,
                        struct code *code)
{
    const char *path = options->impl;
    if (!dlsym(RTLD_DEFAULT, "labrpc_call") || code->hides_commands) {
        return object("the option impl needs the linker's flags from "
                      "'pkg-config --libs raftlab-%s'",
                      has_service ? "kvraft" : "raft");
    }

    struct sim_plugin *plugin = open_plugin(path);
    if (!plugin || replace(&code->raft, ROLE_RAFT, plugin, path) ||
        (has_service && replace(&code->service, ROLE_KV, plugin, path))) {
        return objection;
    }
    if (!code_has(code, ORIGIN_PLUGIN)) {
        return object(has_service ? "%s defines neither raft_make() nor "
                                    "kv_make(), so none of it would run"
                                  : "%s defines no raft_make(); to test a "
                                    "service, call raftlab_run_kv()",
                      path);
    }

    /* The clerks have a copy, too. */
    return sim_plugin_reserve(plugin, (size_t)options->peers + has_service,
                              linked_raft_wrapper);
}

const char *code_choose(const struct raftlab_options *options,
                        const struct sim_symbol *service, struct code *code)
{
    *code = linked_code(service);
    const char *why_not = options->impl ? load(options, service, code) : NULL;
    if (why_not) {
        return why_not;
    }

    if (code->raft.origin == ORIGIN_NONE ||
        (service && code->service.origin == ORIGIN_NONE)) {
        return object("the program has no %s; set the option impl to a plug-in "
                      "that has one",
                      code->raft.origin == ORIGIN_NONE ? "Raft" : "service");
    }
    return NULL;
}
