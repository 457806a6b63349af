/* guard.h - decides whether a request comes from the playground's own page.
 * Layer: tester/debug/playground, internal. For one thread; nothing here
 * blocks.
 *
 * Any web page that the user visits can send requests to 127.0.0.1, and so can
 * any other user of the machine. The token keeps out both. Host and Origin are
 * checked as well, against DNS rebinding and a token that has leaked. */
#ifndef TESTER_DEBUG_PLAYGROUND_GUARD_H
#define TESTER_DEBUG_PLAYGROUND_GUARD_H

struct token {
    char hex[33];
};

/* Draw 128 bits from the kernel. False: errno says why that failed. */
[[nodiscard]] bool guard_token(struct token *token);

/* If the target is "/TOKEN/ROUTE" and the headers are acceptable, return ROUTE,
 * which is borrowed from the target. Otherwise return NULL. A header that the
 * request lacks is NULL. */
const char *guard_route(const struct token *token, const char *target,
                        const char *host, const char *origin);

/* True if Linux shows only virtual network interfaces here, as it does in a
 * container that does not share the network of its host. False if /sys does not
 * tell. */
bool guard_has_no_network_card(void);

#endif
