/* labs.c - how the files of each lab are recognized.
 * Layer: tester/run/intake. See labs.h. A unit test compares both tables with
 * course/labs. */
#include "tester/run/intake/labs.h"

#include <string.h>

#include "base/assert.h"
#include "tester/run/intake/names.h"

struct lab all_labs[ROLES_MAX + 2] = {
    /* the three Rafts share a role */
    {"shardkv1", "shardkv1.c", ROLE_SHARDKV1,
     ROLE_RAFT | ROLE_RSM | ROLE_KVSRV1},
    {"shardkv", "shardkv.c", ROLE_SHARDKV, ROLE_RAFT | ROLE_CTRLER},
    {"shardctrler", "shardctrler.c", ROLE_CTRLER, ROLE_RAFT},
    {"kvraft1", "kvraft1.c", ROLE_KVRAFT1, ROLE_RAFT | ROLE_RSM},
    {"kvraft", "kvraft.c", ROLE_KV, ROLE_RAFT},
    {"rsm", "rsm.c", ROLE_RSM, ROLE_RAFT},
    {"lock", "lock.c", ROLE_LOCK, ROLE_KVSRV1},
    {"kvsrv1", "kvsrv1.c", ROLE_KVSRV1, 0},
    {"kvsrv", "kvsrv.c", ROLE_KVSRV, 0},
    {"raft", "raft.c", ROLE_RAFT, 0},
    {"fullraft", "raft.c", ROLE_RAFT, 0},
    {"0-warmup", "warmup.c", ROLE_RAFT, 0},
    {.name = NULL},
};

/* Keep the hashes of released skeletons, because students still have them. */
static const uint64_t ours[] = {
    0x463c256d76b5dec7, /* 0-warmup */
    0x1ce94d0a908e820e, /* fullraft */
    0x04f9895e9cf90110, /* kvraft */
    0xfcadb78d756fe1b6, /* kvraft, in C++ */
    0x5415ece0c121ff63, /* kvraft1 */
    0xf912fdbb73ba4d20, /* kvsrv */
    0x443be5037e660b30, /* kvsrv1 */
    0x0f6447a2ecfbaf44, /* lock */
    0xf4e2b925b99469d7, /* raft */
    0x7ae5fc417214d623, /* raft, without the fields of the log */
    0x91442c07676a3978, /* raft, with plain pthreads */
    0x818e1f818f94e4bd, /* raft, in C++ */
    0xb7c46d3de6c603a3, /* rsm */
    0x93d60e3b4c44271b, /* shardctrler */
    0x15069fe7786f3c47, /* shardkv */
    0x8e788925278cb29e, /* shardkv1 */
    0xc50c227869a8b48c, /* the example */
};

void all_labs_add(struct lab lab)
{
    size_t count = 0;
    while (all_labs[count].name) {
        count++;
    }
    LAB_ASSERT(count + 1 < sizeof(all_labs) / sizeof(all_labs[0]));
    all_labs[count] = lab;
}

bool lab_is_warmup(const struct lab *lab)
{
    return strcmp(lab->name, "0-warmup") == 0;
}

bool lab_is_full(const struct lab *lab)
{
    return strcmp(lab->name, "fullraft") == 0;
}

const struct lab *lab_of_folder(const char *file)
{
    size_t folder = name_folder_length(file);
    for (const struct lab *lab = all_labs; lab->name; lab++) {
        size_t length = strlen(lab->name);
        const char *last = file + (folder > length ? folder - length - 1 : 0);
        if (folder > length && strncasecmp(last, lab->name, length) == 0 &&
            (last == file || last[-1] == '/')) {
            return lab;
        }
    }
    return NULL;
}

const char *lab_function(const struct lab *lab)
{
    return role_info(lab->role)->exports[0].name;
}

bool lab_code_is_ours(uint64_t hash)
{
    for (size_t i = 0; i < sizeof(ours) / sizeof(ours[0]); i++) {
        if (ours[i] == hash) {
            return true;
        }
    }
    return false;
}
