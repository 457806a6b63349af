/* folder.c - the folder of a cluster: its lock, journals, secret and socket.
 * Layer: hosts/cluster. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "hosts/cluster/journal.h"
#include "hosts/cluster/launcher.h"
#include "hosts/cluster/stop_note.h"

#define LOCK_NAME "cluster.lock"
enum { USUAL_COUNT = 3 };

[[noreturn]] static void cannot(const char *verb, const char *name)
{
    give_up("cannot %s %s%s%s: %s", verb, cluster.dir, *name ? "/" : "", name,
            strerror(errno));
}

static bool has(const char *name)
{
    return faccessat(cluster.folder, name, F_OK, 0) == 0;
}

static bool is_empty(void)
{
    int entries = 0;
    DIR *listing = opendir(cluster.dir);
    if (!listing) {
        cannot("read", "");
    }
    while (readdir(listing)) {
        entries++;
    }
    closedir(listing);
    return entries <= 2;
}

static void open_privately(void)
{
    struct stat about;
    if (mkdir(cluster.dir, 0700) != 0 && errno != EEXIST) {
        cannot("create", "");
    }
    cluster.folder = open(cluster.dir, O_RDONLY | O_DIRECTORY);
    if (cluster.folder < 0 || fstat(cluster.folder, &about) != 0) {
        cannot("open", "");
    }
    if (about.st_uid != geteuid()) {
        give_up("%s belongs to another user; name a new folder", cluster.dir);
    }
    if (!has(LOCK_NAME) && !has(journal_of(-1, 0).name) && !is_empty()) {
        give_up("%s has other files than a cluster's; name a new folder",
                cluster.dir);
    }
    if (fchmod(cluster.folder, 0700) != 0 ||
        fstat(cluster.folder, &about) != 0 || (about.st_mode & 077) != 0) {
        give_up("%s cannot be closed to other users; name a folder on another "
                "file system",
                cluster.dir);
    }
}

/* The children inherit the lock. After a SIGKILL of the launcher, they take a
 * moment to die. */
static void lock(void)
{
    enum { TRIES = 50, PAUSE_MS = 20 };
    int fd =
        openat(cluster.folder, LOCK_NAME, O_RDWR | O_CREAT | O_NOFOLLOW, 0600);
    for (int i = 0; fd < 0 || flock(fd, LOCK_EX | LOCK_NB) != 0; i++) {
        if (errno != EWOULDBLOCK) {
            cannot("lock", LOCK_NAME);
        }
        if (i == TRIES) {
            give_up("another cluster is running in %s; stop it, or name "
                    "another folder",
                    cluster.dir);
        }
        usleep(PAUSE_MS * 1000);
    }
}

/* Return the size of the cluster that has saved something here; 0: none has. A
 * server that has lost its journal could vote twice, so all must be intact. */
static int check_journals(void)
{
    int servers = 0, missing = SERVERS_MAX;
    for (int i = SERVERS_MAX - 1; i >= 0; i--) {
        char why[128];
        struct saved saved = {.servers = 0};
        struct journal journal = journal_of(cluster.folder, i);
        if (journal_load(&journal, &saved, why, sizeof(why))) {
            if (stop_note_contradicts(cluster.folder, i, &saved)) {
                give_up("%s/%s no longer has what it had when the cluster "
                        "stopped; restore that file, or remove the folder to "
                        "start without the data",
                        cluster.dir, journal.name);
            }
            bool is_used = saved.state.size + saved.snapshot.size > 0;
            servers = is_used ? saved.servers : servers;
            saved_release(&saved);
        } else if (errno == ENOENT) {
            missing = i;
        } else {
            give_up("%s/%s %s; to start without the data, remove the folder",
                    cluster.dir, journal.name, why);
        }
    }
    /* No journal may be left to tell. A folder of 0.5 has only the log. */
    bool has_run = has(RECORDED_NAME) || has("front.log");
    if (missing < servers || (missing == 0 && has_run)) {
        give_up("%s/%s is missing; to start without the data, remove the "
                "folder",
                cluster.dir, journal_of(-1, missing).name);
    }
    return servers;
}

/* Some damage cannot be told from a tear, so none is dropped in silence. */
void folder_warn_of_tear(int server)
{
    char why[128];
    struct saved saved = {.servers = 0};
    struct journal journal = journal_of(cluster.folder, server);
    if (journal_load(&journal, &saved, why, sizeof(why)) && why[0] != '\0') {
        fprintf(
            stderr,
            "raftlab: warning: %s/%s %s, which is dropped; that is harmless "
            "only if the server stopped during that save\n",
            cluster.dir, journal.name, why);
    }
    saved_release(&saved);
}

static void create_journals(void)
{
    struct saved nothing = {.servers = cluster.count};
    for (int i = 0; i < cluster.count; i++) {
        struct journal journal = journal_of(cluster.folder, i);
        if (!journal_rewrite(&journal, &nothing)) {
            cannot("save", journal.name);
        }
        close(journal.fd);
    }
    /* The folder's own name must survive a loss of power, too. */
    int parent = openat(cluster.folder, "..", O_RDONLY | O_DIRECTORY);
    if (parent < 0 ? syncfs(cluster.folder) != 0 : fsync(parent) != 0) {
        cannot("sync", "..");
    }
    close(parent);
}

static void write_secret(void)
{
    for (int at = 0; at < SECRET_BYTES; at += 16) {
        snprintf(cluster.secret + at, 17, "%016" PRIx64, fresh_number());
    }
    int fd =
        openat(cluster.folder, "secret", O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (fd < 0 || dprintf(fd, "%s\n", cluster.secret) != SECRET_BYTES + 1 ||
        close(fd) != 0) {
        cannot("write", "secret");
    }
}

/* Some file systems have no sockets; TCP works without one. The path through
 * /proc fits into an address, however deep the folder lies. */
static void listen_locally(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path, sizeof(address.sun_path),
             "/proc/self/fd/%d/socket", cluster.folder);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (fd >= 0 &&
        (bind(fd, (struct sockaddr *)&address, sizeof(address)) != 0 ||
         listen(fd, SOMAXCONN) != 0)) {
        close(fd);
        fd = -1;
    }
    cluster.local_listener = fd;
}

bool folder_open(void)
{
    open_privately();
    lock();
    int servers = check_journals();
    if (cluster.count == 0) {
        cluster.count = servers > 0 ? servers : USUAL_COUNT;
    }
    if (servers > 0 && servers != cluster.count) {
        give_up("%s has the data of %d servers; use --servers %d, or name a "
                "new folder",
                cluster.dir, servers, servers);
    }
    for (int i = 0; i < cluster.count; i++) {
        folder_warn_of_tear(i);
    }
    if (servers == 0) {
        create_journals();
    }
    folder_close(); /* after a SIGKILL */
    write_secret();
    listen_locally();
    return servers > 0;
}

void folder_note_start(void)
{
    if (!stop_note_remove(cluster.folder)) {
        cannot("remove", STOP_NOTE_NAME);
    }
}

void folder_note_stop(void)
{
    for (int i = 0; i < cluster.count; i++) {
        folder_warn_of_tear(i);
    }

    if (!stop_note_write(cluster.folder, cluster.count)) {
        fprintf(stderr,
                "raftlab: warning: cannot note the stop in %s (%s), so the "
                "next start will recover as it does after a crash\n",
                cluster.dir, strerror(errno));
    }
}

void folder_close(void)
{
    unlinkat(cluster.folder, "secret", 0);
    unlinkat(cluster.folder, "socket", 0);
}
