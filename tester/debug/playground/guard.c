/* guard.c - decides whether a request comes from the playground's own page.
 * Layer: tester/debug/playground. See guard.h. */
#include "tester/debug/playground/guard.h"

#include <glob.h>
#include <sodium.h>
#include <stdcountof.h>
#include <string.h>
#include <unistd.h>

bool guard_token(struct token *token)
{
    unsigned char bits[sizeof(token->hex) / 2];
    if (getentropy(bits, sizeof(bits)) != 0) {
        return false;
    }
    sodium_bin2hex(token->hex, sizeof(token->hex), bits, sizeof(bits));
    return true;
}

/* Any port will do, because ssh may forward another one to ours. */
static bool is_loopback(const char *host)
{
    static const char *const names[] = {"127.0.0.1", "localhost", "[::1]"};
    for (size_t i = 0; i < countof(names); i++) {
        size_t length = strlen(names[i]);
        if (strncmp(host, names[i], length) == 0) {
            const char *port = host + length;
            return port[0] == '\0' ||
                   (port[0] == ':' &&
                    port[1 + strspn(port + 1, "0123456789")] == '\0');
        }
    }
    return false;
}

/* The proxy of a codespace reports its own scheme, and our host and port. */
static bool is_same_origin(const char *origin, const char *host)
{
    static const char *const schemes[] = {"http://", "https://"};
    for (size_t i = 0; i < countof(schemes); i++) {
        size_t length = strlen(schemes[i]);
        if (strncmp(origin, schemes[i], length) == 0) {
            return strcmp(origin + length, host) == 0;
        }
    }
    return false;
}

const char *guard_route(const struct token *token, const char *target,
                        const char *host, const char *origin)
{
    size_t length = strlen(token->hex);
    bool accepted = host && is_loopback(host) &&
                    (!origin || is_same_origin(origin, host)) &&
                    strlen(target) >= length + 2 && target[0] == '/' &&
                    target[length + 1] == '/' &&
                    sodium_memcmp(target + 1, token->hex, length) == 0;
    return accepted ? target + length + 2 : NULL;
}

bool guard_has_no_network_card(void)
{
    glob_t cards = {.gl_pathc = 0};
    int status = glob("/sys/class/net/*/device", 0, NULL, &cards);
    globfree(&cards);
    return status == GLOB_NOMATCH && access("/sys/class/net/lo", F_OK) == 0;
}
