/* server.c - the web server of "raftlab play".
 * Layer: tester/debug/playground. See server.h.
 *
 * The server keeps no cluster. The page posts its whole scenario, and a worker
 * process plays it from the start, so no Raft can block or crash the server.
 *
 *     GET  /TOKEN/           the page
 *     POST /TOKEN/run        play a scenario (turn.h)
 *     POST /TOKEN/variables  the same, with the solution's variables
 *     POST /TOKEN/timers     look ahead from its end
 *     GET  /TOKEN/stamp      has the solution been edited? */
#include "tester/debug/playground/server.h"

#include <event2/buffer.h>
#include <event2/event.h>
#include <event2/http.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/descriptors.h"
#include "tester/debug/playground/front.h"
#include "tester/debug/playground/guard.h"
#include "tester/debug/playground/turn.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/child.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"

enum { HEADER_BYTES = 32768, IDLE_S = 60, ANSWER_FD = 3 };
enum { REPLY_FORBIDDEN = 403, REPLY_CONFLICT = 409 };

static const int signals[] = {SIGCHLD, SIGINT, SIGTERM, SIGHUP};
enum { SIGNALS = countof(signals) };

struct worker {
    pid_t pid;                      /* 0: it has been waited for */
    struct evhttp_request *request; /* NULL: there is no worker */
    struct event *readable;         /* the pipe with its answer */
    struct evbuffer *answer;
};

struct task {
    enum turn_kind kind;
    struct bytes scenario;
};

struct web {
    const struct options *options;
    struct event_base *base;
    struct token token;
    int published_port;
    char *page, *cache;
    struct worker worker;
};

static void reply(struct evhttp_request *request, int status, const char *type,
                  struct evbuffer *body)
{
    const char *const headers[][2] = {
        {"Content-Type", type},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"},
        {"Referrer-Policy", "same-origin"},
        {"Content-Security-Policy", "frame-ancestors 'none'"},
    };
    for (size_t i = 0; i < countof(headers); i++) {
        if (evhttp_add_header(evhttp_request_get_output_headers(request),
                              headers[i][0], headers[i][1]) != 0) {
            evhttp_send_error(request, HTTP_INTERNAL, NULL);
            return;
        }
    }
    evhttp_send_reply(request, status, NULL, body);
}

static void reply_text(struct evhttp_request *request, int status,
                       const char *type, const char *text)
{
    evbuffer_add(evhttp_request_get_output_buffer(request), text, strlen(text));
    reply(request, status, type, NULL);
}

static void refuse(struct evhttp_request *request, int status, const char *why)
{
    reply_text(request, status, "text/plain; charset=utf-8", why);
}

/* ---- The worker ---------------------------------------------------------*/

static void worker_forget(struct worker *worker)
{
    if (worker->readable) {
        int fd = event_get_fd(worker->readable);
        event_free(worker->readable);
        close(fd);
    }
    if (worker->answer) {
        evbuffer_free(worker->answer);
    }
    *worker = (struct worker){.request = NULL};
}

static void worker_stop(struct worker *worker, int status, const char *why)
{
    if (worker->pid > 0) {
        kill(worker->pid, SIGTERM);
    }
    if (worker->request) {
        refuse(worker->request, status, why);
    }
    worker_forget(worker);
}

static void on_answer(evutil_socket_t fd, short, void *context)
{
    struct worker *worker = context;
    int size = evbuffer_read(worker->answer, fd, -1);
    if (size > 0 || (size < 0 && errno == EINTR)) {
        return;
    }
    if (evbuffer_get_length(worker->answer) == 0) {
        worker_stop(worker, HTTP_INTERNAL, "The run ended without a result.\n");
        return;
    }
    reply(worker->request, HTTP_OK, "application/json", worker->answer);
    worker_forget(worker);
}

/* Neither a run nor a compiler may inherit a socket. */
[[noreturn]] static void work(const struct web *web, struct task task,
                              int answer, const sigset_t *mask)
{
    char *text = NULL;
    size_t size = 0;
    signal(SIGCHLD, SIG_DFL);
    interrupt_watch();
    if (dup2(answer, ANSWER_FD) < 0 ||
        fcntl(ANSWER_FD, F_SETFD, FD_CLOEXEC) != 0 ||
        !descriptors_close_from(ANSWER_FD + 1) ||
        sigprocmask(SIG_SETMASK, mask, NULL) != 0) {
        _exit(STATUS_USAGE);
    }
    /* In memory first, so that a worker that dies leaves no half answer. */
    FILE *draft = open_memstream(&text, &size);
    if (draft) {
        turn_take(web->options, web->cache, task.kind, task.scenario, draft);
    }
    FILE *to = draft && fclose(draft) == 0 ? fdopen(ANSWER_FD, "w") : NULL;
    bool sent = to && fwrite(text, 1, size, to) == size && fclose(to) == 0;
    _exit(sent ? STATUS_PASSED : STATUS_USAGE);
}

/* Signals wait until the child has replaced libevent's handlers. It ends by
 * SIGTERM, so that it removes its temporary files. */
static pid_t fork_worker(const struct web *web, struct task task, int *answer)
{
    sigset_t all, before;
    sigfillset(&all);
    if (sigprocmask(SIG_BLOCK, &all, &before) != 0) {
        return -1;
    }
    pid_t pid = child_start_piped(SIGTERM, answer);
    if (pid == 0) {
        work(web, task, *answer, &before);
    }
    sigprocmask(SIG_SETMASK, &before, NULL);
    return pid;
}

/* A run answers a click, so it replaces whatever is in progress. The page can
 * ask for the rest again. */
static void worker_start(struct web *web, struct evhttp_request *request,
                         enum turn_kind kind)
{
    static const char failed[] = "This machine cannot start another process.\n";
    struct worker *worker = &web->worker;
    if (worker->request && (kind == TURN_STAMP || kind == TURN_TIMERS)) {
        refuse(request, REPLY_CONFLICT, "A run is in progress.\n");
        return;
    }
    worker_stop(worker, REPLY_CONFLICT,
                "A later click has replaced this run.\n");
    struct evbuffer *body = evhttp_request_get_input_buffer(request);
    const void *text = evbuffer_pullup(body, -1);
    struct task task = {kind, text ? bytes_of(text, evbuffer_get_length(body))
                                   : bytes_of_text("")};
    int fd;
    pid_t pid = fork_worker(web, task, &fd);
    if (pid < 0) {
        refuse(request, HTTP_SERVUNAVAIL, failed);
        return;
    }
    *worker = (struct worker){
        .pid = pid,
        .request = request,
        .readable =
            event_new(web->base, fd, EV_READ | EV_PERSIST, on_answer, worker),
        .answer = evbuffer_new()};
    if (!worker->readable) {
        close(fd);
    }
    if (!worker->readable || !worker->answer ||
        event_add(worker->readable, NULL) != 0) {
        worker_stop(worker, HTTP_SERVUNAVAIL, failed);
    }
}

/* ---- Requests and signals -----------------------------------------------*/

static void on_request(struct evhttp_request *request, void *context)
{
    struct web *web = context;
    const struct evkeyvalq *headers = evhttp_request_get_input_headers(request);
    /* Without the query, which editors add to the addresses that they open. */
    const char *path =
        evhttp_uri_get_path(evhttp_request_get_evhttp_uri(request));
    const char *route = guard_route(&web->token, path ? path : "",
                                    evhttp_find_header(headers, "Host"),
                                    evhttp_find_header(headers, "Origin"));
    bool posts = evhttp_request_get_command(request) == EVHTTP_REQ_POST;
    if (!route) {
        refuse(request, REPLY_FORBIDDEN,
               "Open the whole address that raftlab play has printed. It "
               "changes with each start.\n");
    } else if (!posts && route[0] == '\0') {
        reply_text(request, HTTP_OK, "text/html; charset=utf-8", web->page);
    } else if (!posts && strcmp(route, "stamp") == 0) {
        worker_start(web, request, TURN_STAMP);
    } else if (posts && strcmp(route, "run") == 0) {
        worker_start(web, request, TURN_RUN);
    } else if (posts && strcmp(route, "variables") == 0) {
        worker_start(web, request, TURN_VARIABLES);
    } else if (posts && strcmp(route, "story") == 0) {
        worker_start(web, request, TURN_STORY);
    } else if (posts && strcmp(route, "timers") == 0) {
        worker_start(web, request, TURN_TIMERS);
    } else {
        refuse(request, HTTP_NOTFOUND, "There is no such page.\n");
    }
}

static void on_signal(evutil_socket_t number, short, void *context)
{
    struct web *web = context;
    if (number != SIGCHLD) {
        event_base_loopbreak(web->base);
    }
    for (pid_t pid; (pid = waitpid(-1, NULL, WNOHANG)) > 0;) {
        if (pid == web->worker.pid) {
            web->worker.pid = 0; /* the number may be reused */
        }
    }
}

/* ---- Starting and stopping ----------------------------------------------*/

/* Returns the port, or -1 with errno. */
static int listen_on(struct evhttp *http, in_addr_t host, int port)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_port = htons((uint16_t)port),
        .sin_addr = {htonl(host)},
    };
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return -1;
    }
    if (evutil_make_listen_socket_reuseable(fd) != 0 ||
        bind(fd, (struct sockaddr *)&address, size) != 0 ||
        listen(fd, SOMAXCONN) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &size) != 0 ||
        evhttp_accept_socket(http, fd) != 0) {
        int reason = errno;
        close(fd);
        errno = reason;
        return -1;
    }
    return ntohs(address.sin_port);
}

static bool serve(struct web *web, struct evhttp *http)
{
    evhttp_set_allowed_methods(http, EVHTTP_REQ_GET | EVHTTP_REQ_POST);
    evhttp_set_max_body_size(http, SCENARIO_BYTES_MAX);
    evhttp_set_max_headers_size(http, HEADER_BYTES);
    evhttp_set_timeout(http, IDLE_S);
    evhttp_set_gencb(http, on_request, web);
    int wanted = web->options->port ? web->options->port : web->published_port;
    /* A published port arrives at the container's own address. */
    bool published = wanted != 0 && wanted == web->published_port;
    if (published && !guard_has_no_network_card()) {
        complain(
            "the playground would be open to the network, because this "
            "is no container with a network of its own; unset " PUBLISHED_PORT);
        return false;
    }
    int port =
        listen_on(http, published ? INADDR_ANY : INADDR_LOOPBACK, wanted);
    if (port < 0) {
        complain("cannot listen on 127.0.0.1:%d: %s; %s", wanted,
                 strerror(errno),
                 published ? "stop the other playground in this container"
                           : "choose another --port");
        return false;
    }
    printf("Open this address in your browser. Ctrl-C stops the playground.\n"
           "http://127.0.0.1:%d/%s/\n",
           port, web->token.hex);
    if (fflush(stdout) != 0 || event_base_dispatch(web->base) != 0) {
        complain("the playground has stopped: %s", strerror(errno));
        return false;
    }
    return true;
}

static bool serve_until_signal(struct web *web)
{
    struct event *events[SIGNALS] = {NULL};
    struct evhttp *http = evhttp_new(web->base);
    bool ready = http != NULL;
    for (int i = 0; ready && i < SIGNALS; i++) {
        events[i] = evsignal_new(web->base, signals[i], on_signal, web);
        ready = events[i] && event_add(events[i], NULL) == 0;
    }
    if (!ready) {
        complain("cannot start the server: %s", strerror(errno));
    }
    bool served = ready && serve(web, http);
    worker_stop(&web->worker, HTTP_SERVUNAVAIL, "The playground has ended.\n");
    if (http) {
        evhttp_free(http);
    }
    while (wait(NULL) > 0) { /* workers may still write to the cache */
    }
    /* The handlers stay until the cache is gone, because make forwards a signal
     * that its whole group has received. */
    remove_folder(web->cache);
    for (int i = 0; i < SIGNALS && events[i]; i++) {
        event_free(events[i]);
    }
    return served;
}

bool playground_serve(const struct options *options,
                      const struct scenario *first, int published_port)
{
    struct web web = {.options = options, .published_port = published_port};
    if (!guard_token(&web.token) || !(web.base = event_base_new())) {
        complain("cannot start the server: %s", strerror(errno));
        return false;
    }
    hash_program(); /* each tape needs it, so compute it before any fork */
    web.page = front_page(options->impl, first);
    web.cache = folder_temporary("play");
    bool served = web.cache && serve_until_signal(&web);
    event_base_free(web.base);
    free(web.cache);
    free(web.page);
    return served;
}
