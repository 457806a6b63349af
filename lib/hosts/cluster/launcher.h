/* launcher.h - the process that starts, watches and breaks the others.
 * Layer: hosts/cluster. It has one thread. Its functions give up on failure. */
#ifndef HOSTS_CLUSTER_LAUNCHER_H
#define HOSTS_CLUSTER_LAUNCHER_H

#include <sys/types.h>

#include "hosts/cluster/cluster.h"

/* ---- folder.c ------------------------------------------------------------*/

/* Create or check cluster.dir, lock it, and write a new secret. A cluster.count
 * of 0 becomes that of the folder. Returns whether any server has saved. */
[[nodiscard]] bool folder_open(void);

/* Warn if this server, which is down, will drop its last record. */
void folder_warn_of_tear(int server);

/* Call the first before the servers start, and the second when all are down for
 * good. The second only warns if it fails. See stop_note.h. */
void folder_note_start(void);
void folder_note_stop(void);

/* Remove what is of use only while the cluster runs. */
void folder_close(void);

/* ---- children.c ----------------------------------------------------------*/

/* The servers, and then the front. */
extern struct child {
    pid_t pid; /* 0: it is down */
    bool paused;
    int output, log; /* its pipe, and the file for that; -1: closed */
    size_t logged;
    char tail[2048]; /* the end of its output */
    size_t tail_bytes;
} children[SERVERS_MAX + 1];

void child_fork(int index);

/* Kill a child unless it is down, and wait until it is. */
void child_kill(int index);

/* Take what a child has printed, without blocking. */
void child_drain(int index);

/* Note who has been paused or resumed, and return a child that has ended by
 * itself, with its status as from wait(); -1: there is none. */
int child_ended(int *status);

/* ---- console.c -----------------------------------------------------------*/

/* Does standard input have commands? Not if this is a job in the background. */
bool console_listens(void);

/* Say how to connect. */
void console_begin(void);

/* Read and obey commands. False: the user wants to quit. */
[[nodiscard]] bool console_read(void);

/* Report a new leader, and keep the table up to date. Call it often. */
void console_refresh(void);

/* Report a child that has ended by itself. */
void console_ended(int index, int status);

/* `check` is a command to offer, unless it is empty. */
void console_end(const char *check);

#endif
