/* subject.c - what the broken rule of a course's test is about.
 * Layer: tester/cluster/harness. See subject.h. */
#include "tester/cluster/harness/subject.h"

#include <stdio.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/own.h"

static struct subject subject;

const struct subject *failure_subject(void)
{
    return &subject;
}

void subject_forget(void)
{
    subject = (struct subject){.kind = SUBJECT_NONE};
}

void test_about_number(const char *member, int64_t number)
{
    subject = (struct subject){.kind = SUBJECT_NUMBER, .number = number};
    snprintf(subject.text, sizeof(subject.text), "%s", member);
}

void subject_is_operation(enum subject_role role, int64_t rival)
{
    subject.role = role;
    subject.rival = rival;
}

void subject_is_update(int server, uint64_t called, bool is_lacked)
{
    subject_is_call(server, called);
    subject.role = is_lacked ? SUBJECT_LACKED_UPDATE : SUBJECT_WRONG_UPDATE;
}

void subject_is_call(int server, uint64_t called)
{
    subject.role = SUBJECT_COST;
    subject.server = server;
    subject.called = called;
    lab_running()->verdict->blamed = server + 1;
}

void subject_is_stale_read(int server, uint64_t called)
{
    subject = (struct subject){
        .role = SUBJECT_STALE_READ, .server = server, .called = called};
}

void subject_is_early_commit(struct early_commit commit)
{
    subject = (struct subject){.role = SUBJECT_EARLY_COMMIT, .commit = commit};
}

void subject_is_old_shard(int shard, int server, uint64_t since)
{
    test_about_number("shard", shard);
    subject.role = SUBJECT_OLD_SHARD;
    subject.called = since;
    subject.server = server;
}

void test_about_text(const char *text)
{
    int size =
        snprintf(subject.text, sizeof(subject.text), "%s", text ? text : "");
    subject.kind =
        size > 0 && size < SUBJECT_BYTES ? SUBJECT_TEXT : SUBJECT_NONE;
}
