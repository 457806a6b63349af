#include "state.h"
void on_Merge(struct abd *server, const struct stamped *offer,
              struct stamped *reply)
{
    pthread_mutex_lock(&server->mu);
    if (is_newer(offer, &server->newest)) {
        server->newest = *offer;
        struct bytes saved = PACK(stamped, offer);
        persister_save_state(server->config.persister, saved);
        bytes_free(&saved);
    }
    *reply = server->newest;
    pthread_mutex_unlock(&server->mu);
    (void)call_Stored(server->config.tester, &(struct number){reply->value},
                      &(struct nothing){0});
}
