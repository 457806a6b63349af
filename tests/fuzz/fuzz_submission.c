/* fuzz_submission.c - libFuzzer target: whatever an archive holds, it is
 * refused, or its sources can be written into a folder and stay inside. Layer:
 * tests. The input spells the names in a tar file, and then damages it.
 * libarchive has fuzzers of its own; this one is for what follows it. */
#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "tester/run/cage/survey.h"
#include "tester/run/intake/submission.h"
#include "tester/run/rubric/course.h"
#include "tester/run/setup/options.h"
#include "tester/util/text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* No submission may make the grader give up. */
void complain(const char *format, ...)
{
    LAB_BUG("%s", format);
}

/* Reading a submission never opens a course; fuzz_course.c covers these. */
bool course_open(struct course *course, const char *folder)
{
    (void)course;
    LAB_BUG("%s is opened", folder);
}

json_t *course_description(struct course *course, const char *lab)
{
    (void)course;
    LAB_BUG("%s is described", lab);
}

void course_free(struct course *course)
{
    (void)course;
}

static struct bytes archive_of(const uint8_t *data, size_t size)
{
    static const char *const pieces[16] = {
        "a.c", "b.c", "x.h", "a/", "b/",       "/",    "./",   "../",
        ".",   "a",   "-",   "\\", "\xc3\xbc", "\xff", "a.c/", " "};
    static const char *const texts[8] = {
        "",
        "void *raft_make(void) { return 0; }",
        "#include \"x.h\"\nvoid *raft_make(void) { return f(); }",
        "#include \"../a/X.H\"\nint f(void) { return 1; }",
        "#include \"a.c\"\nint main(void) { return 0; }",
        "#include \"b.c\"\nint f(void);",
        "#include NAME",
        "#if 0\n\"/*"};
    struct files files = {.count = 0};
    char name[100] = "";
    for (size_t i = 1; i < size; i++) {
        strcat(name, pieces[data[i] % 16]);
        if (data[i] % 16 < 3 || strlen(name) > 90) {
            files_add(&files, name, bytes_of_text(texts[data[i] / 32]));
            name[0] = '\0';
        }
    }
    struct bytes archive = packing_write(&files);
    if (data[0] & 2) {
        archive.data[data[size - 1] * 5] ^= data[0];
    }
    files_free(&files);
    return archive;
}

static void check(const struct files *files)
{
    LAB_ASSERT(files->count > 0);
    for (size_t i = 0; i < files->count; i++) {
        char *path = text_of("/%s/", files->at[i].name);
        LAB_ASSERT(!strstr(path, "/.") && !strstr(path, "//"));
        for (size_t k = 0; k < files->count; k++) {
            char *other = text_of("/%s/", files->at[k].name);
            LAB_ASSERT(k == i || strncmp(other, path, strlen(path)) != 0);
            free(other);
        }
        free(path);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char path[] = "/tmp/raftlab-fuzz-XXXXXX";
    struct submission submission;
    if (size == 0 || !packing_load()) {
        return 0;
    }
    json_t *patterns = data[0] & 1 ? json_pack("[s, s]", "a.c", "b*") : NULL;
    struct bytes archive = archive_of(data, size);
    int fd = mkstemp(path);
    LAB_ASSERT(write(fd, archive.data, archive.size) == (ssize_t)archive.size);
    close(fd);
    LAB_ASSERT(submission_read(
        &submission, path,
        &(struct assignment){.roles = ROLE_RAFT, .files = patterns}));
    unlink(path);
    if (submission.refusal[0] == '\0') {
        check(&submission.files);
    }
    submission_free(&submission);
    bytes_free(&archive);
    json_decref(patterns);
    return 0;
}

/* The real survey reports no seccomp in a build with a sanitizer. */
bool cage_has(enum cage_part_id id)
{
    return id == CAGE_SECCOMP;
}

/* The fuzzer passes its own assignment, and links no rubric. */
unsigned item_roles(const struct item *item)
{
    LAB_BUG("%s", item->name);
}

enum role role_with_function(const char *name)
{
    return strcmp(name, "raft_make") == 0 ? ROLE_RAFT : ROLE_KV;
}

const struct role_info *role_info(enum role role)
{
    static const struct role_info raft = {.exports = {{"raft_make", 0}}};
    static const struct role_info other = {.exports = {{"kv_make", 0}}};
    return role == ROLE_RAFT ? &raft : &other;
}
