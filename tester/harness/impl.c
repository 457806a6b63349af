/* impl.c - loads the implementation under test for one server.
 * Layer: tester/harness. */
#include "tester/harness/impl.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"

/* Fill the slots of a struct impl or service_impl. C does not convert object
 * pointers to function pointers; POSIX guarantees that both have the same
 * representation. */
static bool take(struct sim_image *image, enum role role, void *slots)
{
    for (const struct role_export *at = role_info(role)->exports; at->name;
         at++) {
        void *symbol = sim_image_symbol(image, at->name);
        if (!symbol) {
            return false;
        }
        memcpy((char *)slots + at->slot, &symbol, sizeof(symbol));
    }
    return true;
}

static bool complete(struct sim_image *image,
                     const struct labrpc_method *const *rpcs, bool taken,
                     const char *header, char *error, size_t error_bytes)
{
    if (!taken) {
        snprintf(error, error_bytes, "the plug-in lacks a function of %s",
                 header);
        return false;
    }
    /* Now, so that sim_image_reset() restores prepared records. */
    if (rpcs && rpcs[0]) {
        record_prepare_all(rpcs[0]->args);
    }
    sim_image_keep(image);
    return true;
}

bool impl_load(struct sim_plugin *plugin, struct impl *impl, char *error,
               size_t error_bytes)
{
    *impl = (struct impl){.image = sim_image_load(plugin, error, error_bytes)};
    if (!impl->image) {
        return false;
    }
    bool taken = take(impl->image, ROLE_RAFT, impl);
    return complete(impl->image, impl->rpcs, taken, "raftapi.h", error,
                    error_bytes);
}

bool service_load(struct sim_plugin *plugin, enum role role,
                  struct sim_image *image, struct service_impl *service,
                  char *error, size_t error_bytes)
{
    LAB_ASSERT(role & SERVICE_ROLES);
    *service = (struct service_impl){.image = image, .role = role};
    if (!image) {
        service->image = sim_image_load(plugin, error, error_bytes);
    }
    if (!service->image) {
        return false;
    }
    bool taken = take(service->image, role, service);
    service->kv_drift_permille =
        sim_image_symbol(service->image, "kv_drift_permille");
    return complete(service->image, service->kv_rpcs, taken,
                    role_info(role)->header, error, error_bytes);
}
