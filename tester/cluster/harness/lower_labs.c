/* lower_labs.c - flaws of a lab on which the tested one runs.
 * Layer: tester/cluster/harness. See lower_labs.h. */
#include "tester/cluster/harness/lower_labs.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "sim/detector.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/util/text.h"

const char *lower_lab_of(const struct lab *lab, enum role role)
{
    enum role tested = lab->test->service;

    if (role == ROLE_RAFT && tested && role_has_raft(tested)) {
        return "lab raft";
    }
    if (role == ROLE_CTRLER && tested == ROLE_SHARDKV) {
        return "lab shardctrler";
    }
    if (role == ROLE_KVSRV1 && (tested & (ROLE_LOCK | ROLE_SHARDKV1))) {
        return "lab kvsrv1";
    }
    return NULL;
}

void lower_lab_warn(struct lab *lab, const char *lower, const char *rule,
                    const char *sentence)
{
    LAB_ASSERT(lower);

    char text[600];
    snprintf(text, sizeof(text), "%.*s; repair that in %s (%s)",
             (int)strcspn(sentence, "\n"), sentence, lower, rule);
    lab_note(lab, LOWER_LAYER_RULE, rule, text);
}

void cluster_blame(struct cluster *c, enum role role, const char *rule,
                   const char *format, ...)
{
    char sentence[512];
    FORMAT_INTO(sentence, format);

    const char *lower = lower_lab_of(c->lab, role);
    if (!lower) {
        cluster_fail(c, rule, "%s", sentence);
    }
    lower_lab_warn(c->lab, lower, rule, sentence);
}

/* A handler is named after its method, as in "Raft.AppendEntries". The tester
 * itself asks the Raft below a service only for its state. */
static bool is_task_of_raft(const char *name)
{
    const char *raft = role_info(ROLE_RAFT)->rpc_name;
    size_t length = strlen(raft);
    return (strncmp(name, raft, length) == 0 && name[length] == '.') ||
           strcmp(name, "raft_get_state") == 0;
}

const char *lower_lab_of_task(int server, const char *name)
{
    const struct lab *lab = lab_running();
    if (server < 0 || server >= lab->count) {
        return NULL; /* the clerks' node */
    }
    return lower_lab_of(lab, is_task_of_raft(name)
                                 ? ROLE_RAFT
                                 : lab_server(lab, server)->group->role);
}
